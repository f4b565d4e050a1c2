package io.skerry.s3.payload;

import io.skerry.s3.wire.BlockInputStream;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.UriCoding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.MultiPart;
import org.eclipse.jetty.io.Content;
import org.jspecify.annotations.Nullable;

/// Reads a `multipart/form-data` body (RFC 7578) up to its field `file`, and streams that field.
/// Like Amazon S3, it ignores the fields after the file.
public final class FormReader {
  /// The limit for everything before the file, which is read before any signature is checked.
  private static final int MAX_FIELD_BYTES = 32 << 10;

  private static final int BUFFER_BYTES = 16 << 10;
  private static final Pattern CONTENT_TYPE =
      Pattern.compile(
          "(?i)multipart/form-data\\s*;(?:.*[; ])?boundary=\"?([^\";]{1,70})\"?(?:;.*)?");

  private final InputStream in;
  private final MultiPart.Parser parser;

  /// What the parser has reported and the reader has not consumed.
  private final Deque<Event> events = new ArrayDeque<>();

  private long bytesRead;

  /// A form whose file has not been read.
  ///
  /// @param fields by lowercase name
  /// @param file fails if the body ends before the file does
  public record Form(Map<String, String> fields, String fileName, InputStream file) {}

  private sealed interface Event {}

  private record Begin(String name, String fileName) implements Event {}

  private record Bytes(ByteBuffer content) implements Event {}

  private enum End implements Event {
    PART,
    FORM,
    MALFORMED
  }

  private FormReader(String boundary, InputStream in) {
    this.in = in;
    this.parser = new MultiPart.Parser(boundary, new Recorder());
  }

  /// Reads the fields before the file.
  public static Form read(String contentType, InputStream body) throws IOException {
    Matcher type = CONTENT_TYPE.matcher(contentType);
    if (!type.matches()) {
      throw malformed("A POST to a bucket must have the content type multipart/form-data.");
    }
    return new FormReader(type.group(1), body).readFields();
  }

  private Form readFields() throws IOException {
    Map<String, String> fields = new HashMap<>();
    while (next(MAX_FIELD_BYTES) instanceof Begin(String name, String fileName)) {
      if (name.equals("file")) {
        return new Form(fields, fileName, new Part(Long.MAX_VALUE));
      }
      byte[] bytes = new Part(MAX_FIELD_BYTES).readAllBytes();
      String text =
          UriCoding.utf8(bytes, bytes.length)
              .orElseThrow(() -> malformed("The fields of the form must be UTF-8."));
      if (name.isEmpty() || fields.put(name, text) != null) {
        throw malformed("Each field of the form must have its own name.");
      }
    }
    throw S3Error.INVALID_ARGUMENT.because("The form has no field named file.");
  }

  /// @param limit how much of the body may have been read
  private Event next(long limit) throws IOException {
    while (events.isEmpty()) {
      if (bytesRead >= limit) {
        throw malformed("The fields before the file exceed " + MAX_FIELD_BYTES + " bytes.");
      }
      byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, limit - bytesRead)];
      int count = in.read(buffer);
      if (count < 0) {
        parser.parse(Content.Chunk.EOF);
        events.add(End.MALFORMED);
      } else {
        bytesRead += count;
        parser.parse(Content.Chunk.from(ByteBuffer.wrap(buffer, 0, count), false));
      }
    }
    if (events.element() == End.MALFORMED) {
      throw malformed("The body is not a complete multipart/form-data form.");
    }
    return events.remove();
  }

  private static S3Exception malformed(String message) {
    return S3Error.MALFORMED_POST_REQUEST.because(message);
  }

  private final class Recorder extends MultiPart.AbstractPartsListener {
    @Override
    public void onPartHeaders() {
      String name = Objects.toString(getName(), "").toLowerCase(Locale.ROOT);
      events.add(new Begin(name, Objects.toString(getFileName(), "")));
    }

    @Override
    public void onPartContent(Content.Chunk chunk) {
      if (chunk.hasRemaining()) {
        events.add(new Bytes(chunk.getByteBuffer().slice()));
      }
    }

    @Override
    public void onPart(@Nullable String name, @Nullable String fileName, HttpFields headers) {
      events.add(End.PART);
    }

    @Override
    public void onComplete() {
      events.add(End.FORM);
    }

    @Override
    public void onFailure(Throwable failure) {
      events.add(End.MALFORMED);
    }
  }

  /// The content of the part that has just begun.
  private final class Part extends BlockInputStream {
    private final long limit;
    private Event current = new Bytes(ByteBuffer.allocate(0));

    Part(long limit) {
      this.limit = limit;
    }

    @Override
    protected int readSome(byte[] bytes, int offset, int length) throws IOException {
      while (current instanceof Bytes(ByteBuffer content)) {
        if (content.hasRemaining()) {
          int count = Math.min(length, content.remaining());
          content.get(bytes, offset, count);
          return count;
        }
        current = next(limit);
      }
      return -1;
    }
  }
}
