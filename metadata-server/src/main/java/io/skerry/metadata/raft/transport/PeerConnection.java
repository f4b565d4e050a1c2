package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Represents an incoming call or stream as a JRaft connection.
final class PeerConnection implements Connection {
  private final ConcurrentHashMap<String, Object> attributes = new ConcurrentHashMap<>();
  private final Runnable onClose;

  /// @param onClose closes the stream
  PeerConnection(Runnable onClose) {
    this.onClose = onClose;
  }

  @Override
  public @Nullable Object getAttribute(String key) {
    return attributes.get(key);
  }

  @Override
  public void setAttribute(String key, Object value) {
    attributes.put(key, value);
  }

  @Override
  public @Nullable Object setAttributeIfAbsent(String key, Object value) {
    return attributes.putIfAbsent(key, value);
  }

  @Override
  public void close() {
    onClose.run();
  }
}
