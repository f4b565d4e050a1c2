package io.skerry.client.internal.admin;

import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.CredentialRevocation;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.Credentials;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.admin.S3GatewayAddress;
import io.skerry.client.admin.WorkloadStatus;
import io.skerry.client.admin.WorkloadTrust;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.CheckAccountChangeRequest;
import io.skerry.proto.rpc.CreateCredentialReply;
import io.skerry.proto.rpc.CreateCredentialRequest;
import io.skerry.proto.rpc.CredentialInfo;
import io.skerry.proto.rpc.CredentialServiceGrpc;
import io.skerry.proto.rpc.FindConsoleReply;
import io.skerry.proto.rpc.FindConsoleRequest;
import io.skerry.proto.rpc.ListCredentialsReply;
import io.skerry.proto.rpc.ListCredentialsRequest;
import io.skerry.proto.rpc.NewWorkload;
import io.skerry.proto.rpc.PrepareBucketsRequest;
import io.skerry.proto.rpc.RevokeCredentialReply;
import io.skerry.proto.rpc.RevokeCredentialRequest;
import io.skerry.proto.rpc.WorkloadInfo;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.wire.ScopeMessages;
import io.skerry.proto.wire.WireEnum;
import io.skerry.proto.wire.WorkloadMessages;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Implements [Credentials] with requests to the leader of the root group.
final class CredentialCalls implements Credentials {
  private final MetadataCalls calls;

  CredentialCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public NewS3Key createS3Key(String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    CreateCredentialReply reply = create(CredentialKind.S3_KEY, user, note, ttl, scope);
    return new NewS3Key(
        reply.getSecret(),
        Optional.of(reply.getEndpoint()).filter(it -> !it.isEmpty()),
        status(reply.getInfo()));
  }

  NewAccessToken createAccessToken(String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    CreateCredentialReply reply = create(CredentialKind.TOKEN, user, note, ttl, scope);
    return new NewAccessToken(reply.getSecret(), status(reply.getInfo()));
  }

  @Override
  public CredentialStatus bindWorkload(
      String user, String note, TokenScope scope, WorkloadTrust trust) throws SkerryException {
    var request =
        CreateCredentialRequest.newBuilder()
            .setKind(WireEnum.CREDENTIAL_KIND.encode(CredentialKind.WORKLOAD))
            .setUser(user)
            .setNote(note)
            .setScope(ScopeMessages.message(scope))
            .setWorkload(
                NewWorkload.newBuilder()
                    .setClaims(WorkloadMessages.message(trust.claims()))
                    .setJwks(trust.jwks())
                    .setCaCertificates(trust.caCertificates()));
    CreateCredentialReply reply =
        calls.administer(
            CredentialServiceGrpc.getCreateCredentialMethod(), id -> request.setId(id).build());
    return status(reply.getInfo());
  }

  @Override
  public void prepareBuckets() throws SkerryException {
    calls.queryCluster(
        CredentialServiceGrpc.getPrepareBucketsMethod(),
        PrepareBucketsRequest.getDefaultInstance());
  }

  @Override
  public Optional<String> consoleUrl() throws SkerryException {
    return Optional.of(findGateways().getUrl()).filter(it -> !it.isEmpty());
  }

  @Override
  public Optional<S3GatewayAddress> s3Gateway() throws SkerryException {
    FindConsoleReply reply = findGateways();
    Optional<String> certificate =
        Optional.of(reply.getS3Certificate()).filter(it -> !it.isEmpty());
    return Optional.of(reply.getS3Endpoint())
        .filter(it -> !it.isEmpty())
        .map(it -> new S3GatewayAddress(it, certificate));
  }

  private FindConsoleReply findGateways() throws SkerryException {
    return calls.queryCluster(
        CredentialServiceGrpc.getFindConsoleMethod(), FindConsoleRequest.getDefaultInstance());
  }

  private CreateCredentialReply create(
      CredentialKind kind, String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    // Zero selects the default, so a fraction of a second must not be rounded down to it.
    if (!ttl.isZero() && (ttl.toSeconds() < 1 || ttl.toSeconds() > Integer.MAX_VALUE)) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", "the TTL is out of range: " + ttl);
    }
    var request =
        CreateCredentialRequest.newBuilder()
            .setKind(WireEnum.CREDENTIAL_KIND.encode(kind))
            .setUser(user)
            .setNote(note)
            .setTtlSeconds((int) ttl.toSeconds())
            .setScope(ScopeMessages.message(scope));
    return calls.administer(
        CredentialServiceGrpc.getCreateCredentialMethod(), id -> request.setId(id).build());
  }

  @Override
  public List<CredentialStatus> list(CredentialKind kind, String user) throws SkerryException {
    return list(kind, ListCredentialsRequest.newBuilder().setUser(user));
  }

  private List<CredentialStatus> list(CredentialKind kind, ListCredentialsRequest.Builder request)
      throws SkerryException {
    request.setKind(WireEnum.CREDENTIAL_KIND.encode(kind));
    List<CredentialStatus> all = new ArrayList<>();
    ListCredentialsReply page;
    do {
      page = calls.queryCluster(CredentialServiceGrpc.getListCredentialsMethod(), request.build());
      all.addAll(statuses(page.getCredentialsList()));
      page.getCredentialsList().forEach(request::setAfter);
    } while (page.getMore());
    all.sort(Comparator.comparing(CredentialStatus::user).thenComparing(CredentialStatus::created));
    return List.copyOf(all);
  }

  @Override
  public List<CredentialStatus> listAll(CredentialKind kind) throws SkerryException {
    return list(kind, ListCredentialsRequest.newBuilder().setAllUsers(true));
  }

  @Override
  public CredentialRevocation revoke(CredentialKind kind, String id) throws SkerryException {
    var request = revocationRequest(kind, id);
    return revocation(
        calls.administer(
            CredentialServiceGrpc.getRevokeCredentialMethod(), it -> request.setId(it).build()));
  }

  @Override
  public CredentialRevocation previewRevocation(CredentialKind kind, String id)
      throws SkerryException {
    return revocation(
        calls.queryCluster(
            CredentialServiceGrpc.getRevokeCredentialMethod(),
            revocationRequest(kind, id).setDryRun(true).build()));
  }

  @Override
  public List<String> mirrorWarnings(AccountChange change) throws SkerryException {
    var request =
        CheckAccountChangeRequest.newBuilder()
            .setKind(CheckAccountChangeRequest.Kind.valueOf(change.kind().name()))
            .setName(change.name())
            .addAllGroups(change.groups())
            .setNamespace(change.namespace());
    change
        .ranges()
        .forEach(it -> request.addRangesBuilder().setFirst(it.first()).setLast(it.last()));
    return List.copyOf(
        calls
            .queryCluster(CredentialServiceGrpc.getCheckAccountChangeMethod(), request.build())
            .getWarningsList());
  }

  private static RevokeCredentialRequest.Builder revocationRequest(CredentialKind kind, String id) {
    return RevokeCredentialRequest.newBuilder()
        .setKind(WireEnum.CREDENTIAL_KIND.encode(kind))
        .setCredentialId(id);
  }

  private static CredentialRevocation revocation(RevokeCredentialReply reply) {
    return new CredentialRevocation(
        statuses(reply.getRevokedList()),
        reply.getInvitationsList(),
        statuses(reply.getInvitedDevicesList()),
        reply.getMirrorWarningsList());
  }

  private static List<CredentialStatus> statuses(List<CredentialInfo> infos) {
    return infos.stream().map(CredentialCalls::status).toList();
  }

  private static CredentialStatus status(CredentialInfo info) {
    return new CredentialStatus(
        WireEnum.CREDENTIAL_KIND.decode(info.getKind()),
        info.getId(),
        info.getUser(),
        WireEnum.ROLE.decode(info.getRole()),
        info.getNote(),
        Instant.ofEpochMilli(info.getCreatedAtMillis()),
        Optional.of(info.getLastActiveMillis()).filter(it -> it != 0).map(Instant::ofEpochMilli),
        Optional.of(info.getExpiresAtMillis()).filter(it -> it != 0).map(Instant::ofEpochMilli),
        ScopeMessages.scope(info.getScope()),
        info.getCreatedBy(),
        info.getCurrent(),
        info.hasWorkload() ? Optional.of(workload(info.getWorkload())) : Optional.empty(),
        info.getLimited()
            ? Optional.of(List.copyOf(info.getMirroredNamespacesList()))
            : Optional.empty());
  }

  private static WorkloadStatus workload(WorkloadInfo info) {
    return new WorkloadStatus(
        WorkloadMessages.claims(info.getClaims()),
        info.getAddress(),
        Optional.of(info.getS3Endpoint()).filter(it -> !it.isEmpty()));
  }
}
