package io.skerry.fuse.linux;

/// Mount options passed to the kernel.
public enum MountFlag {
  /// Rejects all modifications.
  READ_ONLY("ro"),
  /// Forbids executing files.
  NO_EXEC("noexec"),
  /// Allows access by users other than the mount owner.
  ALLOW_OTHER("allow_other"),
  /// Makes the kernel check permission bits too. This is the only check for FIFOs and sockets,
  /// which the kernel opens without a FUSE request.
  DEFAULT_PERMISSIONS("default_permissions"),

  /// Acknowledges changes in new directories before they are committed. FUSE accepts no custom
  /// options, so one without effect marks such a mount in the mount table.
  WRITEBACK("max_read=1048576");

  private final String optionName;

  MountFlag(String optionName) {
    this.optionName = optionName;
  }

  public String optionName() {
    return optionName;
  }
}
