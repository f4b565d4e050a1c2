package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import org.jspecify.annotations.Nullable;

/// Plugs the gRPC transport into JRaft through its service provider interface.
@SPI(priority = 100)
public final class GrpcRaftRpcFactory implements RaftRpcFactory {
  /// Does nothing, because {@link RaftMethod} defines all message types.
  @Override
  public void registerProtobufSerializer(String className, Object... args) {}

  @Override
  public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
    GroupRpcClient client = new GroupRpcClient();
    if (helper != null) {
      helper.config(client);
    }
    return client;
  }

  /// Unsupported: Raft is served on the metadata server's own port.
  @Override
  public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
    throw new UnsupportedOperationException("Raft does not listen on a separate port: " + endpoint);
  }
}
