package io.skerry.testkit.contract;

/// Runs the file system contract against write-back mounts. Each test starts in a new directory,
/// which is therefore delegated.
class WriteBackMountContractTest extends MountContractTest {
  @Override
  String mode() {
    return "writeback";
  }
}
