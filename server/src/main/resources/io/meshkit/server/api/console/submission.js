// Sends a change at most once, however often its button is pressed.

/** With these, the registry has judged the change itself, so no earlier attempt was applied either. */
const VERDICTS = [400, 404, 409, 412, 422];

export class Submission {
  #key = crypto.randomUUID();

  isBusy = false;

  /** Whether an attempt may have been applied. The next one must then be the same request. */
  isUncertain = false;

  problem = null;

  /**
   * @param request gets the header with the idempotency key, and makes the call
   * @returns the answer, or null if the call has failed or another one is in flight
   */
  async send(request) {
    if (this.isBusy) {
      return null;
    }
    this.isBusy = true;
    try {
      const answer = await request({'idempotency-key': this.#key});
      Object.assign(this, {problem: null, isUncertain: false});
      return answer;
    } catch (problem) {
      this.problem = problem;
      this.isUncertain = problem.isUncertain || (this.isUncertain && !VERDICTS.includes(problem.status));
      if (!this.isUncertain) {
        // The registry would repeat its refusal for this key.
        this.#key = crypto.randomUUID();
      }
      return null;
    } finally {
      this.isBusy = false;
    }
  }
}
