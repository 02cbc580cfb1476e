// What the views share: the address, drawing again, and telling screen readers.

let draw = () => {};
let waiting = false;

export function drawBy(function_) {
  draw = function_;
}

/** Draws the page again with the next frame. */
export function redraw() {
  if (!waiting) {
    waiting = true;
    requestAnimationFrame(() => {
      waiting = false;
      draw();
    });
  }
}

/** For an edit: a button saves the values with which it was drawn, and a click can arrive before the next frame. */
export const redrawNow = () => draw();

/** The view and its parameters, as the address has them: #mesh?region=eu-1 */
export function place() {
  const [view, search] = location.hash.slice(1).split('?');
  return {view: view || 'overview', parameters: Object.fromEntries(new URLSearchParams(search))};
}

/** An address within the page. */
export function link(view, parameters = {}) {
  const kept = Object.entries(parameters).filter(([, value]) => value);
  return `#${view}${kept.length ? `?${new URLSearchParams(kept)}` : ''}`;
}

/** The same view with some parameters changed; an empty value removes one. */
export const linkWith = changes => {
  const {view, parameters} = place();
  return link(view, {...parameters, ...changes});
};

/** As linkWith, without a step in the history: for what is typed. */
export function replace(changes) {
  history.replaceState(null, '', linkWith(changes));
  redraw();
}

export const state = {announcement: '', isLeaving: false};

/** Says it to people who do not see the page; shows it for a moment to those who do. */
export function announce(text) {
  state.announcement = text;
  redraw();
  setTimeout(() => {
    if (state.announcement === text) {
      state.announcement = '';
      redraw();
    }
  }, 6000);
}
