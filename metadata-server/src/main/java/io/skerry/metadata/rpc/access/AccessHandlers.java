package io.skerry.metadata.rpc.access;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.access.AccountIndex;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.proto.rpc.AccessLink;
import io.skerry.proto.rpc.AccessServiceGrpc;
import io.skerry.proto.rpc.ListAccountIdsReply;
import io.skerry.proto.types.AccountId;
import io.skerry.proto.wire.AccountMessages;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// gRPC handlers that carry access over mirror links. Only imports that change accounts are
/// audited.
public final class AccessHandlers implements BindableService {
  private final HandlerDependencies shared;
  private final AccessExporter exporter;
  private final AccessImporter importer;
  private final Lock exporting = new ReentrantLock(true);
  private final Lock importing = new ReentrantLock(true);

  public AccessHandlers(HandlerDependencies shared) {
    this.shared = shared;
    List<AccessSection> sections =
        List.of(new PolicySection(shared), new CredentialSection(shared));
    exporter = new AccessExporter(shared, sections);
    importer = new AccessImporter(shared, sections);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(AccessServiceGrpc.getServiceDescriptor())
        .unary(
            AccessServiceGrpc.getExportAccessMethod(),
            it -> exclusively(exporting, it.getLink(), link -> exporter.export(link, it)))
        .unary(
            AccessServiceGrpc.getImportAccessMethod(),
            it -> exclusively(importing, it.getLink(), link -> importer.apply(link, it)))
        .unary(AccessServiceGrpc.getListAccountIdsMethod(), this::listIds)
        .unary(AccessServiceGrpc.getExportWithdrawalsMethod(), new WithdrawalCalls(shared)::export)
        .unary(AccessServiceGrpc.getImportWithdrawalsMethod(), new WithdrawalCalls(shared)::apply)
        .unary(AccessServiceGrpc.getAdoptAccountsMethod(), new AdoptionCalls(shared)::adopt)
        .build();
  }

  private <R> R exclusively(Lock lock, AccessLink link, Function<LinkContext, R> body) {
    // Only an authorized caller may wait for the lock. The link's role may change meanwhile.
    var _ = LinkContext.resolve(shared, link);
    var _ = shared.resolver().root();
    try {
      if (!lock.tryLock(GroupCalls.timeoutMillis(), TimeUnit.MILLISECONDS)) {
        throw RpcException.retry("another mirror link is exchanging accounts");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    }
    try {
      return body.apply(LinkContext.resolve(shared, link));
    } finally {
      lock.unlock();
    }
  }

  private ListAccountIdsReply listIds(AccessLink request) {
    var _ = LinkContext.resolve(shared, request);
    ListAccountIdsReply.Builder reply = ListAccountIdsReply.newBuilder();
    for (AccountId id : shared.calls().scan(shared.resolver().root(), AccountIndex::new).ids()) {
      reply
          .addIdsBuilder()
          .setId(id.id())
          .setName(id.name())
          .addAllKeys(AccountMessages.messages(id.keys()));
    }
    return reply.build();
  }
}
