package io.skerry.proto.types;

/// The errors that a request can return. Each has a stable wire number, an errno name, a gRPC
/// status, and a flag that says whether the client library retries it automatically.
public enum ErrorCode {
  NOT_FOUND(1, "ENOENT", Status.NOT_FOUND, false, "No such file or directory"),
  ALREADY_EXISTS(2, "EEXIST", Status.ALREADY_EXISTS, false, "File exists"),
  NOT_A_DIRECTORY(3, "ENOTDIR", Status.FAILED_PRECONDITION, false, "Not a directory"),
  IS_A_DIRECTORY(4, "EISDIR", Status.FAILED_PRECONDITION, false, "Is a directory"),
  DIRECTORY_NOT_EMPTY(5, "ENOTEMPTY", Status.FAILED_PRECONDITION, false, "Directory not empty"),
  PERMISSION_DENIED(6, "EACCES", Status.PERMISSION_DENIED, false, "Permission denied"),
  NOT_PERMITTED(7, "EPERM", Status.PERMISSION_DENIED, false, "Operation not permitted"),
  INVALID_ARGUMENT(8, "EINVAL", Status.INVALID_ARGUMENT, false, "Invalid argument"),
  NAME_TOO_LONG(9, "ENAMETOOLONG", Status.INVALID_ARGUMENT, false, "File name too long"),
  CROSS_NAMESPACE(
      10, "EXDEV", Status.FAILED_PRECONDITION, false, "Invalid cross-namespace operation"),
  SYMBOLIC_LINK_LOOP(11, "ELOOP", Status.FAILED_PRECONDITION, false, "Too many symbolic links"),
  NO_SPACE(12, "ENOSPC", Status.RESOURCE_EXHAUSTED, false, "No space left"),
  STALE(13, "ESTALE", Status.NOT_FOUND, false, "Stale file handle"),
  VERSION_CONFLICT(14, "EAGAIN", Status.ABORTED, false, "The file was changed by another writer"),
  FILE_TOO_LARGE(15, "EFBIG", Status.OUT_OF_RANGE, false, "File too large"),
  TOO_MANY_LINKS(16, "EMLINK", Status.FAILED_PRECONDITION, false, "Too many links"),
  NOT_SUPPORTED(17, "EOPNOTSUPP", Status.INVALID_ARGUMENT, false, "Operation not supported"),
  NO_SUCH_DEVICE(18, "ENXIO", Status.FAILED_PRECONDITION, false, "No such device or address"),
  NO_DATA(19, "ENODATA", Status.NOT_FOUND, false, "No data available"),
  /// The server is not the leader of the metadata group. The request was not executed.
  NOT_LEADER(20, "EAGAIN", Status.UNAVAILABLE, true, "Not the leader"),
  /// The request may or may not have been executed. Retry with the same request number.
  RETRY(21, "EAGAIN", Status.UNAVAILABLE, true, "Try again"),
  /// A queue is full. The request was not executed.
  BUSY(22, "EAGAIN", Status.RESOURCE_EXHAUSTED, true, "Busy"),
  /// No response arrived before the deadline, or the metadata group has no quorum.
  UNAVAILABLE(23, "EIO", Status.UNAVAILABLE, false, "Service unavailable"),
  /// The client has already acknowledged this request number, and its outcome has been discarded.
  DUPLICATE(24, "EIO", Status.FAILED_PRECONDITION, false, "Duplicate of a completed request"),
  /// The session has ended or is unknown to this metadata group.
  SESSION_LOST(25, "EIO", Status.FAILED_PRECONDITION, false, "Session lost"),
  /// The request may or may not have been applied. Raised only by the client library.
  OUTCOME_UNKNOWN(26, "EIO", Status.UNKNOWN, false, "Outcome unknown"),
  /// A commit carried too few receipts, or receipts that disagree.
  NOT_ENOUGH_REPLICAS(30, "EIO", Status.FAILED_PRECONDITION, false, "Not enough replicas"),
  /// The request's placement group epoch is not the current one.
  STALE_EPOCH(31, "EIO", Status.FAILED_PRECONDITION, false, "Placement changed"),
  /// The chunk is not allocated to the caller's live session.
  NOT_ALLOCATED(32, "EIO", Status.FAILED_PRECONDITION, false, "Chunk not allocated"),
  CHUNK_NOT_FOUND(33, "EIO", Status.NOT_FOUND, false, "No such chunk"),
  /// The chunk or one of its blocks already exists with different data, or the chunk is already
  /// complete.
  CHUNK_CONFLICT(34, "EIO", Status.ALREADY_EXISTS, false, "Chunk exists with different data"),
  CHECKSUM_MISMATCH(35, "EIO", Status.DATA_LOSS, false, "Checksum mismatch"),
  CAPABILITY_REFUSED(36, "EACCES", Status.PERMISSION_DENIED, false, "Capability refused"),
  /// The node cannot confirm its cluster membership and rejects all requests.
  NOT_SERVING(37, "EIO", Status.UNAVAILABLE, false, "Node is not serving"),
  /// The data cannot be stored inline and must be written to storage nodes.
  NOT_INLINE(38, "EIO", Status.FAILED_PRECONDITION, false, "Data cannot be stored inline"),
  UNAUTHENTICATED(40, "EACCES", Status.UNAUTHENTICATED, false, "No valid certificate"),
  ROLE_REFUSED(
      41, "EACCES", Status.PERMISSION_DENIED, false, "Operation not allowed for this role"),
  TOKEN_REFUSED(42, "EACCES", Status.PERMISSION_DENIED, false, "Token refused"),
  WRONG_CLUSTER(43, "EINVAL", Status.FAILED_PRECONDITION, false, "Belongs to another cluster"),
  CLOCK_SKEW(44, "EIO", Status.FAILED_PRECONDITION, false, "Clock skew too large"),
  /// The client and the server run versions of Skerry that cannot work together. The message names
  /// both, and says which to upgrade.
  INCOMPATIBLE_VERSION(67, "EIO", Status.FAILED_PRECONDITION, false, "Incompatible version"),
  OUT_OF_RANGE(45, "ERANGE", Status.INVALID_ARGUMENT, false, "Numerical result out of range"),
  TOO_BIG(46, "E2BIG", Status.INVALID_ARGUMENT, false, "Argument list too long"),
  QUOTA_EXCEEDED(47, "EDQUOT", Status.RESOURCE_EXHAUSTED, false, "Disk quota exceeded"),
  /// Another owner holds a conflicting lock.
  LOCKED(51, "EAGAIN", Status.ABORTED, false, "Locked by another owner"),
  /// Waiting for the lock would deadlock, because its holders are waiting for the caller.
  DEADLOCK(52, "EDEADLK", Status.ABORTED, false, "Resource deadlock avoided"),
  TOO_MANY_LOCKS(53, "ENOLCK", Status.RESOURCE_EXHAUSTED, false, "No locks available"),
  /// The lock guarding the request ended with its session and may now have another owner.
  LOCK_LOST(54, "EIO", Status.FAILED_PRECONDITION, false, "Lock lost"),
  /// The change feed was trimmed past the reader's cursor. The reader must list the current state
  /// and resume from there.
  CURSOR_EXPIRED(55, "EIO", Status.OUT_OF_RANGE, false, "Cursor expired"),
  /// Every version of the key that wraps the file key was destroyed. The file is permanently
  /// unreadable.
  KEY_DESTROYED(56, "EIO", Status.FAILED_PRECONDITION, false, "Key destroyed"),
  /// The target is part of a snapshot, is a file version, or is on the read-only side of a mirror.
  READ_ONLY(57, "EROFS", Status.FAILED_PRECONDITION, false, "Read-only file system"),
  /// Another mirror service or a failover has taken over the mirror link.
  FENCED(58, "EROFS", Status.FAILED_PRECONDITION, false, "Mirror link taken over"),
  /// The caller is a mirror identity that was revoked because its link was deleted.
  MIRROR_DELETED(59, "EACCES", Status.PERMISSION_DENIED, false, "Mirror link deleted"),
  /// The handle of an open file was signed with a retired MAC secret. The client library retries
  /// with a renewed handle.
  HANDLE_RETIRED(62, "ESTALE", Status.FAILED_PRECONDITION, false, "Handle retired"),
  /// The storage nodes are full, and old versions and trash entries are being deleted. The client
  /// library waits for the space.
  RECLAIMING_SPACE(63, "ENOSPC", Status.RESOURCE_EXHAUSTED, false, "Space is being reclaimed"),
  /// The caller is a storage node or worker that was permanently removed from the cluster.
  NODE_REMOVED(64, "EACCES", Status.PERMISSION_DENIED, false, "Node was removed"),
  /// A storage node cannot obtain a chunk from an external store or another site. The node itself
  /// is healthy.
  ORIGIN_UNAVAILABLE(65, "EIO", Status.UNAVAILABLE, false, "Origin unavailable"),
  /// The identity provider does not confirm the caller's account or role at present. The same
  /// certificate works again once it does, usually after the user signs in.
  SUSPENDED(66, "EACCES", Status.UNAUTHENTICATED, false, "Account suspended"),
  /// The mirror of the namespace has another primary since the file or feed was opened, or the ID
  /// in the request was obtained. Open it again. Raised only by the client library.
  MOVED(70, "ESTALE", Status.FAILED_PRECONDITION, false, "Moved to another site"),
  /// The namespace has reached its limit on operations or bandwidth. The request was not executed.
  /// The client library waits, regardless of its call timeout.
  THROTTLED(130, "EAGAIN", Status.RESOURCE_EXHAUSTED, true, "Rate limit reached"),
  /// The uncommitted data of other clients uses the rest of a quota. The client library waits until
  /// its call timeout, and then reports `QUOTA_EXCEEDED`.
  QUOTA_RESERVED(131, "EDQUOT", Status.RESOURCE_EXHAUSTED, false, "Disk quota reserved"),
  /// A share was removed or does not exist, but its grantee has access by other means.
  ACCESS_REMAINS(170, "EPERM", Status.FAILED_PRECONDITION, false, "Access remains"),
  /// The request would delete something irreplaceable, which the message names. Nothing was
  /// changed. Repeat the request with its confirmation.
  UNCONFIRMED(190, "EPERM", Status.FAILED_PRECONDITION, false, "Confirmation required"),
  INTERNAL(50, "EIO", Status.INTERNAL, false, "Internal error");

  /// The class of an error, named as the gRPC status with which it is sent.
  public enum Status {
    ABORTED,
    ALREADY_EXISTS,
    DATA_LOSS,
    FAILED_PRECONDITION,
    INTERNAL,
    INVALID_ARGUMENT,
    NOT_FOUND,
    OUT_OF_RANGE,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    UNAUTHENTICATED,
    UNAVAILABLE,
    UNKNOWN
  }

  private final int number;
  private final String posix;
  private final Status status;
  private final boolean retryable;
  private final String text;

  ErrorCode(int number, String posix, Status status, boolean retryable, String text) {
    this.number = number;
    this.posix = posix;
    this.status = status;
    this.retryable = retryable;
    this.text = text;
  }

  /// Returns the stable wire number. Zero is reserved for success.
  public int number() {
    return number;
  }

  /// Returns the errno name reported by POSIX front ends, such as `ENOENT`.
  public String posix() {
    return posix;
  }

  public Status status() {
    return status;
  }

  /// Returns whether the client library retries, with the same request number, until its deadline.
  public boolean retryable() {
    return retryable;
  }

  /// Returns whether a write that failed this way had no effect, and can succeed if its data is
  /// uploaded again once enough storage nodes are available.
  public boolean needsNewUpload() {
    return this == NOT_ENOUGH_REPLICAS || this == STALE_EPOCH || this == UNAVAILABLE;
  }

  /// Returns a short description in the style of `strerror`.
  public String text() {
    return text;
  }

  /// Returns the reason, or [#text] if it is empty.
  public String reasonOrText(String reason) {
    return reason.isEmpty() ? text : reason;
  }

  /// Returns the code with this wire number, or [#INTERNAL] if this version does not know it.
  public static ErrorCode ofNumber(int number) {
    for (ErrorCode code : values()) {
      if (code.number == number) {
        return code;
      }
    }
    return INTERNAL;
  }
}
