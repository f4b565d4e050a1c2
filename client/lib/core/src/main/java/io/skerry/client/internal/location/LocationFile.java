package io.skerry.client.internal.location;

import io.skerry.client.error.IoFailures;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.stored.StoredLocations;
import io.skerry.proto.stored.StoredRoute;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.wire.PartnerMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Stores a credential's [KnownLocations]. Several processes may share the file. Failures are
/// logged, because the client can work without it for as long as its home exists.
public record LocationFile(Path path) {
  /// Returns what the file contains for the cluster that wrote it, or else nothing.
  public KnownLocations read() {
    try {
      if (Files.exists(path)) {
        return decode(StoredLocations.parseFrom(Files.readAllBytes(path)));
      }
    } catch (IOException | IllegalArgumentException e) {
      warn("ignoring the mirror partners in " + path + ": " + e.getMessage());
    }
    return KnownLocations.none("");
  }

  public void write(KnownLocations known) {
    try {
      Optional<Path> directory = Optional.ofNullable(path.toAbsolutePath().getParent());
      if (directory.filter(it -> !Files.isDirectory(it)).isPresent()) {
        Files.createDirectories(directory.get());
      }
      // The file must stay readable for its owner if root uses the identity.
      DurableFiles.replace(path, encode(known).toByteArray(), FileProtection.UNCHANGED);
    } catch (IOException e) {
      warn(
          "cannot store the mirror partners in %s (%s), so new processes will not follow a failover"
              .formatted(path, IoFailures.reason(e)));
    }
  }

  private static void warn(String message) {
    System.getLogger(LocationFile.class.getPackageName()).log(System.Logger.Level.WARNING, message);
  }

  private static StoredLocations encode(KnownLocations known) {
    StoredLocations.Builder stored =
        StoredLocations.newBuilder()
            .setHome(known.home())
            .putAllDigests(known.digests())
            .setHomeSilent(known.homeSilent())
            .addAllHomeNames(known.homeNames());
    known.sites().values().forEach(it -> stored.addSites(PartnerMessages.message(it)));
    known
        .routes()
        .forEach((name, route) ->
            stored.addRoutes(
                StoredRoute.newBuilder()
                    .setNamespace(name)
                    .setCluster(route.cluster())
                    .setSinceMillis(route.sinceMillis())
                    .setStanding(route.standing().name())
                    .addAllHandovers(PartnerMessages.messages(route.handovers()))
                    .addAllClusters(route.clusters())));
    return stored.build();
  }

  private static KnownLocations decode(StoredLocations stored) {
    Map<String, Route> routes = new HashMap<>();
    for (StoredRoute it : stored.getRoutesList()) {
      routes.put(
          it.getNamespace(),
          new Route(
              it.getCluster(),
              it.getSinceMillis(),
              Route.Standing.valueOf(it.getStanding()),
              PartnerMessages.handovers(it.getHandoversList()),
              Set.copyOf(it.getClustersList())));
    }
    Map<String, PartnerSite> sites = new HashMap<>();
    stored.getSitesList().forEach(it -> sites.put(it.getCluster(), PartnerMessages.site(it)));
    return new KnownLocations(
        stored.getHome(),
        routes,
        sites,
        stored.getDigestsMap(),
        stored.getHomeSilent(),
        Set.copyOf(stored.getHomeNamesList()));
  }
}
