package io.skerry.sync.internal.endpoint;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A file as consecutive ranges of immutable objects. Within one endpoint, the same range of the
/// same object always has the same bytes, so two layouts reveal what two files have in common. The
/// objects are content-defined pieces on a local disk, and chunks in a cluster.
///
/// @param segments in file order, without gaps
public record Layout(List<Segment> segments) {
  /// The layout of an empty file; also used when a layout is not known.
  public static final Layout EMPTY = new Layout(List.of());

  /// The object that consists of zeros.
  public static final Digest ZEROS = new Digest(0, 0, 0, 0);

  /// A range of `length` bytes at byte `offset` of an object.
  public record Segment(Digest object, long offset, long length) {}

  /// Returns the size of the file in bytes.
  public long size() {
    return segments.stream().mapToLong(Segment::length).sum();
  }

  /// Returns a hash of the segments. For a layout from [Chunker], this is the content digest.
  public Digest fingerprint() {
    return Digest.of(toBytes());
  }

  /// Returns the encoding that [#parse] accepts.
  public byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(segments.size() * (Digest.BYTES + 2 * Long.BYTES));
    for (Segment segment : segments) {
      out.put(segment.object().toBytes()).putLong(segment.offset()).putLong(segment.length());
    }
    return out.array();
  }

  /// Decodes the result of [#toBytes].
  public static Layout parse(byte[] bytes) {
    List<Segment> segments = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
      segments.add(new Segment(Digest.read(in), in.getLong(), in.getLong()));
    }
    return new Layout(segments);
  }
}
