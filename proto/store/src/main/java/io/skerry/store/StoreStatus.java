package io.skerry.store;

import io.skerry.proto.rpc.StoreReport;

/// Whether one server can use a store.
///
/// @param store the store's ID
/// @param readOnly the marker names another incarnation of the cluster
/// @param problem the latest failure, which names the store; empty if it works
/// @param onOwnDisk the store is a directory that would be lost with this server's data
public record StoreStatus(int store, boolean readOnly, String problem, boolean onOwnDisk) {
  private static final int MAX_PROBLEM_CHARS = 1_000;

  /// Reduces the problem to one line of bounded length, because it comes from another server.
  public static StoreStatus fromProto(StoreReport report) {
    String problem = report.getProblem();
    return new StoreStatus(
        report.getStore(),
        report.getReadOnly(),
        problem
            .substring(0, Math.min(problem.length(), MAX_PROBLEM_CHARS))
            .replaceAll("\\p{Cntrl}", " "),
        report.getOnOwnDisk());
  }

  public StoreReport toProto() {
    return StoreReport.newBuilder()
        .setStore(store)
        .setReadOnly(readOnly)
        .setProblem(problem)
        .setOnOwnDisk(onOwnDisk)
        .build();
  }
}
