package io.skerry.csi;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Empty;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.skerry.csi.v1.GetPluginCapabilitiesResponse;
import io.skerry.csi.v1.GetPluginInfoResponse;
import io.skerry.csi.v1.IdentityGrpc;
import io.skerry.csi.v1.PluginCapability;
import io.skerry.csi.v1.ProbeResponse;
import io.skerry.proto.types.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One process of the driver, listening on a Unix socket. Thread-safe.
public final class CsiServer implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Server server;
  private final Runnable release;

  /// What all three processes need.
  ///
  /// @param name the name of the CSIDriver object
  /// @param log receives a line for each change and failure
  public record Settings(String name, Path socket, Consumer<String> log) {}

  private CsiServer(Settings settings, BindableService service, Runnable release)
      throws IOException {
    this.release = release;
    try {
      this.server =
          UnixSockets.serve(settings.socket(), service, new IdentityService(settings.name()));
    } catch (IOException e) {
      release.run();
      throw e;
    }
  }

  /// Starts the controller, which creates volumes and gives nodes access to them.
  ///
  /// @param credential a file with a [DriverCredential], which is read for each call
  /// @param state a private directory
  public static CsiServer controller(Settings settings, Path credential, Path state)
      throws IOException {
    var service = new ControllerService(credential, state, settings.log());
    return new CsiServer(settings, service, service::close);
  }

  /// Starts the node plugin, which the kubelet calls. It has no state and no credential.
  ///
  /// @param mounter the socket of this node's mounter
  public static CsiServer node(Settings settings, Path mounter) throws IOException {
    var service = new NodeService(mounter, settings.log());
    return new CsiServer(settings, service, service::close);
  }

  /// Starts the mounter, which serves the FUSE mounts of one node until it is closed.
  ///
  /// @param state a private directory that survives restarts, for the node's key
  public static CsiServer mounter(Settings settings, String nodeName, Path state)
      throws IOException {
    var service = new MounterService(nodeName, state, settings.log());
    return new CsiServer(settings, service, service::close);
  }

  /// Waits a few seconds for calls in progress, and stops.
  @Override
  public void close() {
    try {
      server.shutdown().awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    server.shutdownNow();
    release.run();
  }

  private static final class IdentityService extends IdentityGrpc.IdentityImplBase {
    private final String name;

    IdentityService(String name) {
      this.name = name;
    }

    @Override
    public void getPluginInfo(Empty request, StreamObserver<GetPluginInfoResponse> out) {
      Calls.reply(
          out,
          GetPluginInfoResponse.newBuilder()
              .setName(name)
              .setVendorVersion(Release.version())
              .build());
    }

    @Override
    public void getPluginCapabilities(
        Empty request, StreamObserver<GetPluginCapabilitiesResponse> out) {
      var all = GetPluginCapabilitiesResponse.newBuilder();
      all.addCapabilitiesBuilder()
          .getServiceBuilder()
          .setType(PluginCapability.Service.Type.CONTROLLER_SERVICE);
      all.addCapabilitiesBuilder()
          .getVolumeExpansionBuilder()
          .setType(PluginCapability.VolumeExpansion.Type.ONLINE);
      Calls.reply(out, all.build());
    }

    /// Does not depend on the cluster, because restarting the driver would not end an outage.
    @Override
    public void probe(Empty request, StreamObserver<ProbeResponse> out) {
      Calls.reply(out, ProbeResponse.newBuilder().setReady(BoolValue.of(true)).build());
    }
  }
}
