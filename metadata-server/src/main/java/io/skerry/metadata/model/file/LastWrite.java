package io.skerry.metadata.model.file;

/// Who wrote a file's current content, and when. While file versions are disabled, it is recorded
/// only for ordinary users who write to a file of someone else.
///
/// @param nanos server time, which unlike the mtime cannot be set by a client
/// @param session the session whose further writes belong to the same save; 0 if it has ended
public record LastWrite(int uid, long nanos, long session) {
  public static final LastWrite UNKNOWN = new LastWrite(0, 0, 0);

  /// Returns the recorded write or, if there is none, the file's owner and mtime.
  public static LastWrite of(Inode file) {
    LastWrite recorded = file.extras().lastWrite();
    return recorded.equals(UNKNOWN)
        ? new LastWrite(file.ownership().uid(), file.times().mtimeNanos(), 0)
        : recorded;
  }
}
