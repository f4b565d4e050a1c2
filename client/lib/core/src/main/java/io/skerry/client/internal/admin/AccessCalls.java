package io.skerry.client.internal.admin;

import com.google.protobuf.ByteString;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.AccessLink;
import io.skerry.proto.rpc.AccessServiceGrpc;
import io.skerry.proto.rpc.AdoptAccountsRequest;
import io.skerry.proto.rpc.ExportAccessReply;
import io.skerry.proto.rpc.ExportAccessRequest;
import io.skerry.proto.rpc.ExportWithdrawalsRequest;
import io.skerry.proto.rpc.ImportAccessReply;
import io.skerry.proto.rpc.ImportAccessRequest;
import io.skerry.proto.rpc.ImportWithdrawalsReply;
import io.skerry.proto.rpc.ImportWithdrawalsRequest;
import io.skerry.proto.types.AccountId;
import io.skerry.proto.wire.AccountMessages;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Implements [MirroredAccess] with requests to the root group's leader.
record AccessCalls(MetadataCalls calls) implements MirroredAccess {
  private static AccessLink link(String namespace, String id) {
    return AccessLink.newBuilder().setNamespace(namespace).setLinkId(id).build();
  }

  @Override
  public Document export(String namespace, String id, Selection selection) throws SkerryException {
    var request =
        ExportAccessRequest.newBuilder()
            .setLink(link(namespace, id))
            .setKnownSequence(selection.knownSequence())
            .setSnapshot(selection.snapshot())
            .setRenumber(selection.renumber());
    ExportAccessReply reply =
        calls.administerIdempotent("", AccessServiceGrpc.getExportAccessMethod(), request.build());
    return new Document(
        reply.getSequence(), Base64.getEncoder().encodeToString(reply.getDocument().toByteArray()));
  }

  @Override
  public Imported apply(String namespace, String id, Document document, Set<String> merge)
      throws SkerryException {
    var request =
        ImportAccessRequest.newBuilder()
            .setLink(link(namespace, id))
            .setDocument(ByteString.copyFrom(Base64.getDecoder().decode(document.content())))
            .addAllMerge(merge);
    ImportAccessReply reply =
        calls.administerIdempotent("", AccessServiceGrpc.getImportAccessMethod(), request.build());
    return new Imported(reply.getComplete(), reply.getNoticesList(), reply.getOmissionsList());
  }

  @Override
  public byte[] exportWithdrawals(String namespace, String id, Received received)
      throws SkerryException {
    var request =
        ExportWithdrawalsRequest.newBuilder()
            .setLink(link(namespace, id))
            .setTimeline(received.timeline())
            .setSequence(received.sequence());
    return calls
        .administerIdempotent("", AccessServiceGrpc.getExportWithdrawalsMethod(), request.build())
        .getPage()
        .toByteArray();
  }

  @Override
  public Optional<Received> importWithdrawals(String namespace, String id, byte[] page)
      throws SkerryException {
    var request =
        ImportWithdrawalsRequest.newBuilder()
            .setLink(link(namespace, id))
            .setPage(ByteString.copyFrom(page));
    return Optional.of(
            calls.administerIdempotent(
                "", AccessServiceGrpc.getImportWithdrawalsMethod(), request.build()))
        .filter(ImportWithdrawalsReply::getAccepts)
        .map(it -> new Received(it.getTimeline(), it.getSequence()));
  }

  @Override
  public List<AccountId> accountIds(String namespace, String id) throws SkerryException {
    return calls
        .queryCluster(AccessServiceGrpc.getListAccountIdsMethod(), link(namespace, id))
        .getIdsList()
        .stream()
        .map(it -> new AccountId(it.getId(), it.getName(), AccountMessages.keys(it.getKeysList())))
        .toList();
  }

  @Override
  public List<String> adoptAccounts(String site) throws SkerryException {
    var request = AdoptAccountsRequest.newBuilder().setSite(site).build();
    return List.copyOf(
        calls
            .administerIdempotent("", AccessServiceGrpc.getAdoptAccountsMethod(), request)
            .getUsersList());
  }
}
