package io.skerry.syncdaemon.jobs;

import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.syncdaemon.desktop.DesktopNotifier;
import io.skerry.syncdaemon.desktop.Notification;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/// Passes [Alerts] to the desktop on a thread of its own, so that no job waits for a notifier. Runs
/// until it is interrupted.
record AlertSender(ProcessEnvironment user, Alerts alerts) implements Runnable {
  /// Lets one summary cover the jobs that fail together.
  private static final Duration COLLECTION_DELAY = Duration.ofSeconds(1);

  @Override
  public void run() {
    Set<String> saved = alerts.announced();
    try {
      while (true) {
        alerts.awaitChange();
        Thread.sleep(COLLECTION_DELAY);
        alerts.announce(this::show);
        saved = save(saved);
      }
    } catch (InterruptedException e) {
      save(saved);
    }
  }

  boolean show(Notification notification) {
    return isEnabled() && new DesktopNotifier(user).show(notification);
  }

  private boolean isEnabled() {
    try {
      return ClientConfigFile.of(user).notifications();
    } catch (ConfigurationException e) {
      return true; // the jobs fail too, which the user should learn
    }
  }

  /// Returns what is stored now.
  private Set<String> save(Set<String> saved) {
    Set<String> current = alerts.announced();
    try {
      if (!current.equals(saved)) {
        JobStore.of(user).writeAnnounced(current);
      }
      return current;
    } catch (IOException e) {
      return saved; // at worst, a restart repeats a notification
    }
  }
}
