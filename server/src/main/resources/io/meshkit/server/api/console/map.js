// Thousands of records as cells on a canvas, grouped in bands and, within them, in zones.

import {redraw} from './shell.js';

const GAP = 24;
const BAND = 30;
const ZONE = 20;
const ZONE_WIDTH_MIN = 130;
/** Browsers draw nothing on a canvas that is higher. */
const PIXELS_MAX = 16_000;

/** Cells get smaller as they get more, so that the whole stays in sight. */
const pitchFor = cells => (cells <= 400 ? 20 : cells <= 1500 ? 15 : cells <= 5000 ? 12 : 9);

export class CellMap {
  /**
   * @param paint draws one item: context, item, x, y, size, colours
   * @param colours names of custom properties of the page
   * @param pitch how far apart so many cells are
   */
  constructor(paint, colours, pitch = pitchFor) {
    this.paint = paint;
    this.pitchFor = pitch;
    this.names = [...colours, '--text', '--soft', '--line'];
    this.zones = [];
    this.key = '';
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
      this.key = '';
      redraw();
    });
  }

  /**
   * Draws the map if anything has changed.
   *
   * @param bands each with a title, a note, and zones with a title and items
   * @param key changes whenever the bands do
   * @param marked the item to be outlined
   */
  show(canvas, bands, key, marked) {
    const width = canvas.parentElement.clientWidth;
    const whole = `${key} ${width} ${devicePixelRatio}`;
    if (whole === this.key && marked === this.marked && canvas === this.canvas) {
      return;
    }
    if (whole !== this.key) {
      this.arrange(bands, width);
    }
    this.key = whole;
    this.marked = marked;
    this.canvas = canvas;
    const scale = Math.min(devicePixelRatio, PIXELS_MAX / Math.max(1, this.height));
    canvas.width = Math.round(width * scale);
    canvas.height = Math.round(this.height * scale);
    canvas.style.height = `${this.height}px`;
    const context = canvas.getContext('2d');
    context.scale(scale, scale);
    this.draw(context, getComputedStyle(canvas));
  }

  arrange(bands, width) {
    const all = bands.flatMap(band => band.zones).reduce((sum, zone) => sum + zone.items.length, 0);
    this.pitch = this.pitchFor(all);
    this.titles = [];
    this.zones = [];
    let y = 0;
    for (const band of bands) {
      this.titles.push({text: band.title, note: band.note, y, width});
      y += BAND;
      const across = Math.max(1, Math.min(band.zones.length, Math.floor((width + GAP) / (ZONE_WIDTH_MIN + GAP))));
      const each = (width - (across - 1) * GAP) / across;
      const columns = Math.max(1, Math.floor((each - 2) / this.pitch));
      for (let i = 0; i < band.zones.length; i += across) {
        const line = band.zones.slice(i, i + across);
        line.forEach((zone, j) => this.zones.push({...zone, x: j * (each + GAP) + 2, y: y + ZONE, width: each, columns}));
        y += ZONE + Math.ceil(Math.max(...line.map(zone => zone.items.length)) / columns) * this.pitch + 10;
      }
      y += 8;
    }
    this.height = Math.max(y, 1);
  }

  draw(context, style) {
    const colours = Object.fromEntries(this.names.map(name => [name, style.getPropertyValue(name)]));
    context.textBaseline = 'top';
    for (const {text, note, y, width} of this.titles) {
      context.fillStyle = colours['--line'];
      context.fillRect(0, y, width, 1);
      context.font = `600 13px ${style.fontFamily}`;
      context.fillStyle = colours['--text'];
      const title = fit(context, text, width * 0.7);
      context.fillText(title, 0, y + 9);
      const end = context.measureText(title).width + 10;
      context.font = `12px ${style.fontFamily}`;
      context.fillStyle = colours['--soft'];
      context.fillText(fit(context, note, width - end), end, y + 10);
    }
    const size = this.pitch - (this.pitch > 12 ? 3 : 2);
    for (const zone of this.zones) {
      context.fillStyle = colours['--soft'];
      context.fillText(fit(context, zone.title, zone.width), zone.x - 2, zone.y - 17);
      zone.items.forEach((item, i) => {
        const [x, y] = this.corner(zone, i);
        this.paint(context, item, x, y, size, colours);
        if (item === this.marked) {
          context.strokeStyle = colours['--text'];
          context.lineWidth = 2;
          context.strokeRect(x - 2, y - 2, size + 4, size + 4);
        }
      });
    }
  }

  corner(zone, i) {
    return [zone.x + (i % zone.columns) * this.pitch, zone.y + Math.floor(i / zone.columns) * this.pitch];
  }

  /** Shows a text beside the pointer; without one, nothing. */
  tell(tip, event, text) {
    tip.hidden = !text;
    if (text) {
      tip.textContent = text;
      tip.style.left = `${Math.max(0, Math.min(event.offsetX + 14, event.target.clientWidth - tip.offsetWidth))}px`;
      tip.style.top = `${event.offsetY + 18}px`;
    }
  }

  /** The item at the place of a pointer's event, or undefined. */
  at(event) {
    const zone = this.zones.findLast(each => event.offsetX >= each.x && event.offsetY >= each.y);
    if (!zone) {
      return undefined;
    }
    const column = Math.floor((event.offsetX - zone.x) / this.pitch);
    const line = Math.floor((event.offsetY - zone.y) / this.pitch);
    return column < zone.columns ? zone.items[line * zone.columns + column] : undefined;
  }
}

function fit(context, text, width) {
  if (context.measureText(text).width <= width) {
    return text;
  }
  let length = text.length - 1;
  while (length > 0 && context.measureText(`${text.slice(0, length)}…`).width > width) {
    length--;
  }
  return `${text.slice(0, length)}…`;
}
