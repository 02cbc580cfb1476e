// Server-sent events. EventSource could not send a credential.

/**
 * Reads events until the stream ends.
 *
 * @param body of a response
 * @param onEvent gets id, event and the parsed data of each
 */
export async function readEvents(body, onEvent) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const {done, value} = await reader.read();
    if (done) {
      return;
    }
    // Only the new part can hold the next end; a message may come in many parts.
    let from = Math.max(0, rest.length - 1);
    rest += value;
    let start = 0;
    for (let end = rest.indexOf('\n\n', from); end >= 0; end = rest.indexOf('\n\n', start)) {
      const fields = parse(rest.slice(start, end));
      start = end + 2;
      if (fields.data) {
        onEvent(fields.id, fields.event, JSON.parse(fields.data));
      }
    }
    rest = rest.slice(start);
  }
}

function parse(text) {
  const fields = {};
  for (const line of text.split('\n')) {
    const colon = line.indexOf(':');
    if (colon > 0) {
      fields[line.slice(0, colon)] = line.slice(colon + 1).trimStart();
    }
  }
  return fields;
}
