package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.Role;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Validates the fields of links and the combination of a namespace's roles.
final class MirrorRules {
  private static final int MAX_LINE = 1_024;
  private static final int MAX_TEXT = 16_384;
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  /// Characters that could forge or reorder output on a terminal.
  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]");

  private MirrorRules() {}

  static void requireWord(String field, String text) throws RejectedException {
    if (!WORD.matcher(text).matches()) {
      throw invalid(
          "The " + field + " of a mirror must have 1 to 64 characters from A-Z a-z 0-9 . _ -");
    }
  }

  /// Returns one line of bounded length.
  static String printable(String text) {
    return CONTROL.matcher(shorten(text, MAX_LINE)).replaceAll("?");
  }

  /// Never splits a surrogate pair, which would not survive encoding.
  private static String shorten(String text, int max) {
    return text.length() <= max
        ? text
        : text.substring(0, Character.isHighSurrogate(text.charAt(max - 1)) ? max - 1 : max);
  }

  /// Checks a configuration and returns it with a printable request result.
  static MirrorConfig validated(MirrorConfig config) throws RejectedException {
    if (config.freezeReason().isPresent() != (config.role() == Role.FROZEN)) {
      throw invalid("A frozen mirror needs a reason, and other roles have none");
    }
    MirrorConfig.Peer peer = config.peer();
    if (Stream.of(peer.clusterId(), peer.namespace(), peer.site(), config.principal())
        .anyMatch(it -> !printable(it).equals(it))) {
      throw invalid("The peer or principal of a mirror is too long or has control characters");
    }
    MirrorConfig.Settings settings = config.settings();
    if (settings.version() < 0
        || settings.interval().isNegative()
        || settings.bytesPerSecond() < 0) {
      throw invalid("The settings of a mirror must not be negative");
    }
    if (settings.options().entrySet().stream()
            .mapToLong(it -> it.getKey().length() + (long) it.getValue().length())
            .sum()
        > MAX_TEXT) {
      throw invalid("The options of a mirror are limited to " + MAX_TEXT + " characters");
    }
    if (config.request().isEmpty()) {
      return config;
    }
    MirrorConfig.Request request = config.request().get();
    requireWord("request ID", request.id());
    String result =
        CONTROL
            .matcher(shorten(request.result(), MAX_TEXT))
            .replaceAll(it -> it.group().equals("\n") ? "\n" : "?");
    return new MirrorConfig(
        config.role(),
        config.freezeReason(),
        config.epoch(),
        peer,
        config.principal(),
        settings,
        Optional.of(
            new MirrorConfig.Request(request.id(), request.kind(), request.state(), result)));
  }

  /// A replica has one writer, so no other link may bring changes into its namespace.
  static void requireSingleSource(List<Mirror> links, String id, MirrorConfig config)
      throws RejectedException {
    boolean peer = config.role() == Role.PEER;
    for (Mirror other : links) {
      boolean conflicts =
          peer
              ? receives(other.config())
              : receives(config) && (receives(other.config()) || other.role() == Role.PEER);
      if (conflicts && !other.id().equals(id)) {
        throw notPermitted(
            "The namespace already receives changes from mirror %s; a replica has only one source"
                .formatted(other.name()));
      }
    }
  }

  private static boolean receives(MirrorConfig config) {
    return config.isReceiving()
        || config.freezeReason().equals(Optional.of(MirrorConfig.FreezeReason.SWITCHOVER));
  }
}
