// Data that no watch reports.

import {get} from './api.js';
import {redraw} from './shell.js';

const PAUSE_MS = 3000;

/** An answer of the registry that is asked for again when the registry has moved, at most every few seconds. */
export class Answer {
  /**
   * @param path may be a function; nothing is asked while it gives an empty one
   * @param read gets the path, and returns the answer
   */
  constructor(path, pause = PAUSE_MS, read = get) {
    this.read = read;
    this.turn = 0;
    this.pending = 0;
    this.path = typeof path === 'function' ? path : () => path;
    this.pause = pause;
    this.value = null;
    this.problem = null;
    this.asked = '';
    this.at = 0;
    this.timer = 0;
  }

  /** To be called with each drawing: asks if the path is another one than before. */
  look() {
    const path = this.path();
    if (path !== this.asked) {
      this.asked = path;
      this.value = null;
      this.problem = null;
      this.fetch();
    }
    return this.value;
  }

  /** Whether the first answer for the path is still on its way. */
  get isLoading() {
    return Boolean(this.asked) && this.value === null && !this.problem;
  }

  /** The registry has moved. A forbidden path is not requested again until its view is reopened. */
  moved() {
    if (this.asked && this.path() === this.asked && !this.timer && this.problem?.status !== 403) {
      this.timer = setTimeout(() => {
        this.timer = 0;
        // Requests to a node that hangs would use up the browser's connections.
        if (this.pending) {
          this.at = Date.now();
          this.moved();
        } else {
          this.fetch();
        }
      }, Math.max(0, this.at + this.pause - Date.now()));
    }
  }

  async fetch() {
    const path = this.asked;
    const turn = ++this.turn;
    this.at = Date.now();
    if (!path) {
      return;
    }
    this.pending++;
    try {
      const value = await this.read(path);
      if (turn === this.turn) {
        this.value = value;
        this.problem = null;
      }
    } catch (problem) {
      if (turn === this.turn) {
        this.problem = problem;
        // Only an outage leaves the last answer standing. After a refusal, it is untrue or not allowed.
        this.value = problem.status >= 400 && problem.status < 500 && problem.status !== 429 ? null : this.value;
      }
    }
    this.pending--;
    redraw();
  }

  /** Takes the result of a change, which is newer than any answer that is still on its way. */
  set(value) {
    this.turn++;
    this.value = value;
    this.problem = null;
  }

  forget() {
    clearTimeout(this.timer);
    this.timer = 0;
    this.asked = '';
    this.value = null;
    this.problem = null;
    this.turn++;
  }
}
