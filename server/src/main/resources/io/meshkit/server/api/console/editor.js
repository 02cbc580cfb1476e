// The text editor, with highlighting by CodeMirror and YAML validation by js-yaml. It is loaded when a document is opened.

import './lib/codemirror.js';
import './lib/mode-javascript.js';
import './lib/mode-properties.js';
import './lib/mode-yaml.js';
import {CORE_SCHEMA, loadAll, Type} from './lib/js-yaml.js';

const JSON_MODE = {name: 'javascript', json: true};
const MODES = {yaml: 'yaml', json: JSON_MODE, structured: JSON_MODE, properties: 'properties', text: null};

// A syntax check needs no merging, whose limits in js-yaml are not those of the registry. The key << may repeat.
let mergeKeys = 0;
const WITHOUT_MERGES = CORE_SCHEMA.extend({
  implicit: [new Type('!merge-key', {kind: 'scalar', resolve: text => text === '<<', construct: () => `<< ${mergeKeys++}`})],
});

/** A structured document stores doubles, so a long integer would silently become another number. */
function exact(key, value, {source} = {}) {
  if (/^-?\d{16,}$/.test(source ?? '') && String(value) !== source) {
    throw new SyntaxError(`${source} cannot be stored exactly as a number. Put it in quotes.`);
  }
  return value;
}

/** The first syntax error, with its line from 1 if that is known; null if there is none. The registry has the last word. */
export function validate(format, text) {
  try {
    if (format === 'yaml') {
      loadAll(text, null, {schema: WITHOUT_MERGES});
    } else if (format === 'json') {
      JSON.parse(text.replace(/^\uFEFF/, ''));
    } else if (format === 'structured' && Object.prototype.toString.call(JSON.parse(text, exact)) !== '[object Object]') {
      return {message: 'A structured document must be a JSON object.'};
    }
    return null;
  } catch (error) {
    if (error.mark) {
      // Applications may define their own tags, such as !Ref.
      return error.reason.startsWith('unknown tag') ? null : {message: error.reason, line: error.mark.line + 1};
    }
    return {message: error.message.replace(/ in JSON at position.*/, ''), line: Number(error.message.match(/\(line (\d+)/)?.[1]) || undefined};
  }
}

export class Editor {
  /** @param changed gets the text after each edit by the user */
  constructor(host, changed) {
    this.host = host;
    this.text = null;
    this.view = globalThis.CodeMirror(host, {
      lineNumbers: true,
      lineWrapping: true,
      // A stray carriage return stays in the text.
      lineSeparator: '\n',
      screenReaderLabel: 'Content of the document',
      // Tab moves the focus, so that the keyboard can leave the editor.
      extraKeys: {'Tab': false, 'Shift-Tab': false},
    });
    this.view.getScrollerElement().tabIndex = 0;
    this.view.on('changes', (view, changes) => {
      if (changes.some(change => change.origin !== 'setValue')) {
        this.text = view.getValue(this.newline);
        changed(this.text);
      }
    });
  }

  show({text, format, readOnly, errorLine}) {
    const {view} = this;
    if (text !== this.text) {
      this.text = text;
      this.newline = text.includes('\r\n') && !/(?<!\r)\n/.test(text) ? '\r\n' : '\n';
      view.setValue(text.replaceAll(this.newline, '\n'));
      view.clearHistory();
    }
    for (const [option, value] of [['mode', MODES[format]], ['readOnly', readOnly]]) {
      if (view.getOption(option) !== value) {
        view.setOption(option, value);
      }
    }
    const line = errorLine ? view.getLineHandle(Math.min(errorLine, view.lineCount()) - 1) : null;
    if (line !== this.marked) {
      if (this.marked) {
        view.removeLineClass(this.marked, 'background', 'invalid');
      }
      this.marked = line && view.addLineClass(line, 'background', 'invalid');
    }
  }
}
