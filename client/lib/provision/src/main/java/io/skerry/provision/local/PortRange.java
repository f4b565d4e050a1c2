package io.skerry.provision.local;

import io.skerry.provision.ProvisionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// Allocates free loopback ports. A range should lie below the ephemeral ports, so that no outgoing
/// connection takes the port of a stopped server. Thread-safe.
public final class PortRange {
  private final int first;
  private final int size;

  /// A UDP socket of the same number keeps other processes from allocating a port before its server
  /// listens.
  private final Map<Integer, DatagramSocket> allocated = new HashMap<>();

  private int offset;

  /// Covers `size` ports from `first`. Allocation starts at a random one.
  public PortRange(int first, int size) {
    this.first = first;
    this.size = size;
    this.offset = new Random().nextInt(size);
  }

  /// Returns a port that is free now, and that no range returns again until it is released or this
  /// process exits.
  ///
  /// @throws ProvisionException if no port is free
  public synchronized int allocate() {
    for (int tried = 0; tried < size; tried++) {
      offset = (offset + 1) % size;
      int port = first + offset;
      if (isFree(port) && reserve(port)) {
        return port;
      }
    }
    throw ProvisionException.of("too few free ports from " + first + " to " + (first + size));
  }

  /// Makes a port available for allocation again.
  public synchronized void release(int port) {
    Optional.ofNullable(allocated.remove(port)).ifPresent(DatagramSocket::close);
  }

  private boolean reserve(int port) {
    try {
      allocated.put(port, new DatagramSocket(port, InetAddress.getLoopbackAddress()));
      return true;
    } catch (BindException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (BindException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
