package io.skerry.client.transport;

import io.skerry.proto.security.MutualTls;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Keeps the connections of a client whose certificate is replaced on the present one.
public final class CertificateRenewal implements AutoCloseable {
  /// Certificates live for ten seconds at least and are renewed at half that.
  private static final long LOOK_MILLIS = 2_000;

  private final ScheduledThreadPoolExecutor timer = Timers.daemon("skerry-certificate");

  /// @param present answers the certificate to use now; may ask the cluster for it
  public CertificateRenewal(Channels channels, Supplier<MutualTls> present) {
    ScheduledFuture<?> unused =
        timer.scheduleWithFixedDelay(
            () -> channels.use(present.get()), LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
