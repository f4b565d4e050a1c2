package io.skerry.s3.payload;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skerry.s3.wire.BlockInputStream;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.UriCoding;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a `multipart/form-data` body (RFC 7578) up to its field `file`, and streams that field.
/// Like Amazon S3, it ignores the fields after the file.
public final class FormReader {
  /// The limit for everything before the file, which is read before any signature is checked.
  private static final int MAX_FIELD_BYTES = 32 << 10;

  private static final int BUFFER_BYTES = 16 << 10;
  private static final byte[] END_OF_HEADERS = {'\r', '\n', '\r', '\n'};
  private static final Pattern CONTENT_TYPE =
      Pattern.compile(
          "(?i)multipart/form-data\\s*;(?:.*[; ])?boundary=\"?([^\";]{1,70})\"?(?:;.*)?");
  private static final Pattern DISPOSITION =
      Pattern.compile("(?i)\r\ncontent-disposition:([^\r]*)");
  private static final Pattern PARAMETER =
      Pattern.compile(";\\s*+([\\w*]++)=(?:\"([^\"]*+)\"|([^;\\s]*+))");

  private final InputStream in;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int start;
  private int end;
  private int fieldBytes;

  /// A form whose file has not been read.
  ///
  /// @param fields by lowercase name
  /// @param file fails if the body ends before the file does
  public record Form(Map<String, String> fields, String fileName, InputStream file) {}

  private FormReader(InputStream in) {
    this.in = in;
    buffer[end++] = '\r'; // the first boundary need not follow a line break
    buffer[end++] = '\n';
  }

  /// Reads the fields before the file.
  public static Form read(String contentType, InputStream body) throws IOException {
    Matcher type = CONTENT_TYPE.matcher(contentType);
    if (!type.matches()) {
      throw malformed("A POST to a bucket must have the content type multipart/form-data.");
    }
    return new FormReader(body).readFields(("\r\n--" + type.group(1)).getBytes(ISO_8859_1));
  }

  private Form readFields(byte[] boundary) throws IOException {
    Map<String, String> fields = new HashMap<>();
    readText(boundary);
    while (true) {
      fill(2);
      if (buffer[start] == '-') {
        throw S3Error.INVALID_ARGUMENT.because("The form has no field named file.");
      }
      Map<String, String> disposition = disposition(readText(END_OF_HEADERS));
      String name = disposition.getOrDefault("name", "").toLowerCase(Locale.ROOT);
      if (name.equals("file")) {
        return new Form(fields, disposition.getOrDefault("filename", ""), new Section(boundary));
      }
      if (name.isEmpty() || fields.put(name, readText(boundary)) != null) {
        throw malformed("Each field of the form must have its own name.");
      }
    }
  }

  private static Map<String, String> disposition(String headers) {
    Map<String, String> parameters = new HashMap<>();
    Matcher header = DISPOSITION.matcher(headers);
    Matcher parameter = PARAMETER.matcher(header.find() ? header.group(1) : "");
    while (parameter.find()) {
      parameters.put(
          parameter.group(1).toLowerCase(Locale.ROOT),
          parameter.group(parameter.group(2) == null ? 3 : 2));
    }
    return parameters;
  }

  private String readText(byte[] delimiter) throws IOException {
    byte[] bytes = new Section(delimiter).readNBytes(MAX_FIELD_BYTES - fieldBytes + 1);
    fieldBytes += bytes.length + delimiter.length;
    if (fieldBytes > MAX_FIELD_BYTES) {
      throw malformed("The fields before the file exceed " + MAX_FIELD_BYTES + " bytes.");
    }
    return UriCoding.utf8(bytes, bytes.length)
        .orElseThrow(() -> malformed("The fields of the form must be UTF-8."));
  }

  /// Buffers at least `count` bytes.
  private void fill(int count) throws IOException {
    if (end - start >= count) {
      return;
    }
    System.arraycopy(buffer, start, buffer, 0, end - start);
    end -= start;
    start = 0;
    while (end < count) {
      int read = in.read(buffer, end, buffer.length - end);
      if (read < 0) {
        throw malformed("The form ends before its last boundary.");
      }
      end += read;
    }
  }

  private static S3Exception malformed(String message) {
    return S3Error.MALFORMED_POST_REQUEST.because(message);
  }

  /// The bytes before the next occurrence of a delimiter, which is consumed as well.
  private final class Section extends BlockInputStream {
    private final byte[] delimiter;
    private boolean ended;

    Section(byte[] delimiter) {
      this.delimiter = delimiter;
    }

    @Override
    protected int readSome(byte[] bytes, int offset, int length) throws IOException {
      if (ended) {
        return -1;
      }
      fill(delimiter.length);
      int limit = Math.min(length, end - start - delimiter.length + 1);
      int count = 0;
      while (count < limit && !isDelimiterAt(start + count)) {
        count++;
      }
      System.arraycopy(buffer, start, bytes, offset, count);
      ended = count == 0;
      start += ended ? delimiter.length : count;
      return ended ? -1 : count;
    }

    private boolean isDelimiterAt(int index) {
      return buffer[index] == '\r'
          && Arrays.equals(buffer, index, index + delimiter.length, delimiter, 0, delimiter.length);
    }
  }
}
