package io.skerry.testkit.support;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Reads the first block of a file with raw RPCs, always from the same node and with the same
/// capability.
public record RawBlockRead(ClientConfig config, OpenFileReply opened) {
  /// @param name the name of a file in `/demo`
  public static RawBlockRead open(ClientConfig config, LocalCluster cluster, String name)
      throws IOException {
    FileRef file = FileRef.newBuilder().setNamespace("demo").addNames(name).build();
    String leader =
        cluster.metadataServers().get(Integer.parseInt(cluster.awaitLeader(1).substring(1)) - 1);
    ManagedChannel server = channel(config, leader, ServerNames.ofRole(Role.METADATA));
    try {
      return new RawBlockRead(
          config,
          NamespaceServiceGrpc.newBlockingStub(server)
              .withDeadlineAfter(1, TimeUnit.MINUTES)
              .openFile(OpenFileRequest.newBuilder().setFile(file).build()));
    } finally {
      server.shutdownNow();
    }
  }

  /// Returns a copy that reads from the named node.
  public RawBlockRead from(String name) {
    NodeAddress node =
        opened.getNodesList().stream()
            .filter(it -> it.getName().equals(name))
            .findAny()
            .orElseThrow();
    OpenFileReply.Builder reply = opened.toBuilder().clearNodes().addNodes(node);
    reply
        .getGrantsBuilder(0)
        .clearMembers()
        .addAllMembers(
            opened.getGrants(0).getMembersList().stream()
                .filter(it -> it.getNode() == node.getNode())
                .toList());
    return new RawBlockRead(config, reply.build());
  }

  public MemberMac member() {
    return opened.getGrants(0).getMembers(0);
  }

  /// Waits until the node serves the block, because a write is acknowledged before all replicas
  /// exist.
  public void awaitServed() {
    await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(this::read);
  }

  public ReadRequest request() {
    ChunkGrant grant = opened.getGrants(0);
    ReadRequest.Builder request = ReadRequest.newBuilder().setBlocks(1);
    request
        .getCapabilityBuilder()
        .setChunk(grant.getChunk())
        .setPg(grant.getPg())
        .setEpoch(grant.getEpoch())
        .setOperation(grant.getOperation())
        .setPrincipal(grant.getPrincipal())
        .setExpiresAtMillis(grant.getExpiresAtMillis())
        .setTerms(grant.getTerms())
        .setKeyVersion(member().getKeyVersion())
        .setMac(member().getMac());
    return request.build();
  }

  /// Sends the read request and returns whether data arrived.
  ///
  /// @throws io.grpc.StatusRuntimeException if the node rejects the request
  public boolean read() throws IOException {
    return !ciphertext().isEmpty();
  }

  /// Like [#read], but returns the encrypted block.
  public ByteString ciphertext() throws IOException {
    NodeAddress node =
        opened.getNodesList().stream()
            .filter(it -> it.getNode() == member().getNode())
            .findAny()
            .orElseThrow();
    ManagedChannel channel = channel(config, node.getAddress(), ServerNames.ofRole(Role.STORAGE));
    try {
      return ChunkServiceGrpc.newBlockingStub(channel)
          .withDeadlineAfter(1, TimeUnit.MINUTES)
          .read(request())
          .next()
          .getBlocks()
          .getPayload();
    } finally {
      channel.shutdownNow();
    }
  }

  public static ManagedChannel channel(ClientConfig config, String address, String name)
      throws IOException {
    return NettyChannelBuilder.forTarget(address)
        .intercept(VersionCheck.INSTANCE)
        .sslContext(TlsContexts.client(config.tls()))
        .overrideAuthority(name)
        .build();
  }
}
