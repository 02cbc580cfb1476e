package io.omnirelay.transport.internal.formats;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.Reader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads lenient JSON of any length. The caller walks through the outer lists and objects, and takes their items as
 * Gson trees. An item that is too large for memory throws a {@link LimitingReader.TooLargeException}.
 */
public final class JsonItemReader extends JsonReader {
    private static final Pattern LINE = Pattern.compile(" at line (\\d+)");

    private final LimitingReader text;

    public JsonItemReader(Reader text) {
        this(LimitingReader.ofJson(text));
    }

    private JsonItemReader(LimitingReader text) {
        super(text);
        this.text = text;
        setStrictness(Strictness.LENIENT);
    }

    /** Reads a value that the caller will not keep. */
    public JsonElement nextItem() throws IOException {
        JsonElement item = nextValue();
        endItem();
        return item;
    }

    /** Reads a value that counts against the limits until {@link #endItem} is called. */
    public JsonElement nextValue() throws IOException {
        JsonToken unused = peek();
        // Gson reveals its position only in this text.
        Matcher line = LINE.matcher(toString());
        text.beginItem(line.find() ? Long.parseLong(line.group(1)) : 0);
        return JsonParser.parseReader(this);
    }

    public void endItem() {
        text.endItem();
    }

    /** Throws unless the text ends here. */
    public void endDocument() throws IOException {
        if (peek() != JsonToken.END_DOCUMENT) {
            throw new JsonParseException("unexpected content after the JSON value: " + this);
        }
    }

    /** Counts the values, because Gson calls this before it reads each one. */
    @Override
    public boolean hasNext() throws IOException {
        text.addValue();
        return super.hasNext();
    }
}
