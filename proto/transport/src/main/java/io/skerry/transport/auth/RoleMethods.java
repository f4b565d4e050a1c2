package io.skerry.transport.auth;

import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The RPCs that the restricted roles may call. Each is listed by name, so that a new RPC is denied
/// until it is known to be safe.
final class RoleMethods {
  /// These change nothing and return no directory listings, file contents or secrets.
  static final Set<String> OPERATOR =
      Stream.of(
              methods("Call", "Multiplex"),
              methods("Cluster", "WhoAmI RenewCertificate Health DescribeCluster DescribeServer"),
              methods("Cluster", "DescribeUpgrade ListServers ListJobs ListNamespaces"),
              methods("Cluster", "ListUsers ListGroups ListMirrorIdentities"),
              methods("Namespace", "StatFileSystem"),
              methods("Backup", "List"),
              methods("Client", "ListSessions DescribeLoad"),
              methods("Store", "ListStores"),
              methods("Rollback", "ExchangeProgress"),
              methods("SignOn", "DescribeProvider"),
              methods("Key", "ListKeys DescribeCa"),
              methods("Mirror", "ListMirrors"),
              methods("Partner", "LocateNamespaces"),
              methods("SyncJob", "ListSyncJobs"))
          .flatMap(Function.identity())
          .collect(Collectors.toUnmodifiableSet());

  /// These stay within the caller's namespace.
  static final Set<String> MIRROR =
      Stream.of(
              methods("Call", "Multiplex"),
              methods("Chunk", "Write Relay Put Read RenewReceipt"),
              methods("Cluster", "WhoAmI ListServers ListNamespaces ListUsers ListGroups"),
              methods("Cluster", "RenewCertificate RevokeMirrorIdentity EndMirrorPairing"),
              methods("Session", "OpenSession RenewSession EndSession Delegate RenewWriteGrants"),
              methods("Session", "LeaseFiles LeaseChunks CloseForWrite ReleaseAllocations"),
              methods("Namespace", "Stat List OpenFile OpenFiles"),
              methods("Namespace", "StatFileSystem SummarizeTree FindQuota"),
              methods("Namespace", "CreateFile OpenForWrite AllocateChunks CommitFile Truncate"),
              methods("Namespace", "StageFile ExtendStagedFile PublishStagedFile"),
              methods("Namespace", "ReplaceWithStagedFile DiscardStagedFile ApplyBatch"),
              methods("Namespace", "CreateDirectory CreateSymbolicLink CreateHardLink"),
              methods("Namespace", "CreateSpecialFile SetAttributes PunchHole CloneFile"),
              methods("Namespace", "CloneRange CloneTree Rename Unlink RemoveDirectory DeleteTree"),
              methods("Attribute", "ListExtendedAttributes GetExtendedAttribute GetAcl"),
              methods("Attribute", "SetExtendedAttribute RemoveExtendedAttribute SetAcl"),
              methods("Snapshot", "CreateSnapshot ListSnapshots"),
              methods("Snapshot", "DiffSnapshots CompareExtents"),
              methods("Version", "ListVersions ListActivity"),
              methods("Mirror", "ListMirrors GetMirror CreateMirror UpdateMirror DeleteMirror"),
              methods("Access", "ExportAccess ImportAccess ListAccountIds"),
              methods("Access", "ExportWithdrawals ImportWithdrawals"),
              methods("Mirror", "AcquireMirror ReportMirror"),
              methods("Mirror", "ListLaterNamespaces CreateLaterToken CreateLaterMirror"),
              methods("Mirror", "CreateMirrorSnapshot RetainMirrorSnapshots CopyMirrorSnapshots"),
              methods("Partner", "LocateNamespaces DescribeSite UpdatePartner"),
              methods("Rollback", "KeepPartnerToken ExchangeProgress"),
              methods("Feed", "Watch"))
          .flatMap(Function.identity())
          .collect(Collectors.toUnmodifiableSet());

  /// These reveal only the names of buckets, unless the caller presents a user's proof.
  static final Set<String> GATEWAY =
      Stream.of(
              methods("Call", "Multiplex"),
              methods("Cluster", "WhoAmI ListServers RenewCertificate"),
              methods("Gateway", "RegisterGateway AuthenticateKey IssueTemporaryKey"),
              methods("Gateway", "CreateSession AuthenticateBrowser SignOut"),
              methods("Gateway", "BeginSignIn FinishSignIn"),
              methods("Gateway", "UnlockLink AuthenticateLink"),
              methods("Gateway", "FindBucket ListBuckets GetBucketCors"))
          .flatMap(Function.identity())
          .collect(Collectors.toUnmodifiableSet());

  /// For the visitors of a share link. These read files by path, and nothing else.
  static final Set<String> LINK =
      Stream.of(
              methods("Call", "Multiplex"),
              methods("Chunk", "Read"),
              methods("Cluster", "ListServers"),
              methods("Session", "OpenSession RenewSession EndSession LeaseFiles LeaseChunks"),
              methods("Namespace", "Stat List OpenFile OpenFiles"))
          .flatMap(Function.identity())
          .collect(Collectors.toUnmodifiableSet());

  private RoleMethods() {}

  private static Stream<String> methods(String service, String names) {
    return Stream.of(names.split(" ")).map(name -> "skerry.rpc.v1." + service + "Service/" + name);
  }
}
