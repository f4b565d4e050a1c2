package io.skerry.sync.internal.endpoint;

import io.skerry.client.EntrySharing;
import io.skerry.client.EntrySharing.Grant;
import io.skerry.client.EntrySharing.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Encodes the sharing of a [PosixMetadata]: a line for the origin and the offer, and one for each
/// share and link. The state stores this text.
final class SharingText {
  private static final int LINK_FIELDS = 2;

  private SharingText() {}

  static String encode(EntrySharing sharing) {
    List<String> lines = new ArrayList<>(List.of(line(sharing.origin(), sharing.offer())));
    for (Grant it : sharing.grants()) {
      lines.add(
          line(
              it.id(),
              it.writeId(),
              it.isGroup(),
              it.grantee(),
              it.grantor(),
              it.authority(),
              it.opensPrivate()));
    }
    sharing.links().forEach(it -> lines.add(line(it.id(), it.opensPrivate())));
    return String.join("\n", lines);
  }

  private static String line(Object... fields) {
    return Stream.of(fields).map(String::valueOf).collect(Collectors.joining(":"));
  }

  static EntrySharing parse(String text) {
    List<String[]> lines = text.lines().map(it -> it.split(":", -1)).toList();
    List<Grant> grants = new ArrayList<>();
    List<Link> links = new ArrayList<>();
    for (String[] it : lines.subList(1, lines.size())) {
      if (it.length == LINK_FIELDS) {
        links.add(new Link(Long.parseLong(it[0]), Boolean.parseBoolean(it[1])));
      } else {
        grants.add(
            new Grant(
                Long.parseLong(it[0]),
                Long.parseLong(it[1]),
                Boolean.parseBoolean(it[2]),
                it[3],
                it[4],
                EntrySharing.Authority.valueOf(it[5]),
                Boolean.parseBoolean(it[6])));
      }
    }
    return new EntrySharing(
        EntrySharing.Origin.valueOf(lines.get(0)[0]),
        EntrySharing.Offer.valueOf(lines.get(0)[1]),
        grants,
        links,
        false);
  }
}
