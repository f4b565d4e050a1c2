package io.skerry.metadata.model.mirror;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The root group's record of the access documents that one side of a link has sent and received.
///
/// @param notices what imports did differently from the source, oldest first
/// @param omissions the shares and credentials that the source left out of its last document
@RecordBuilder
public record AccessExchange(
    int namespace,
    String link,
    Version exported,
    Version imported,
    List<Notice> notices,
    List<String> omissions,
    Baseline baseline)
    implements Row, AccessExchangeBuilder.With {
  private static final int MAX_NOTICES = 100;

  public AccessExchange {
    notices = List.copyOf(notices);
    omissions = List.copyOf(omissions);
  }

  /// @param sequence increases with each change of the sender's document
  /// @param digest of the document if exported; of its accounts if imported, and empty while only
  ///   some of them are applied
  public record Version(long sequence, String digest) {
    public static final Version NONE = new Version(0, "");
  }

  /// The policy that this side last received, or sent as a one-way source, with this cluster's IDs.
  ///
  /// @param version increases whenever a one-way source sends another policy, so a source with a
  ///   lower version than its replica was rolled back
  public record Baseline(MirroredPolicy policy, long version) {
    public static final Baseline NONE = new Baseline(MirroredPolicy.INITIAL, 0);
  }

  /// @param atMillis 0 if the notice was shown when the link was created
  public record Notice(String text, long atMillis) {}

  /// Returns the stored row, or that of a new link.
  public static AccessExchange orEmpty(Optional<AccessExchange> row, int namespace, String link) {
    return row.orElse(
        new AccessExchange(
            namespace, link, Version.NONE, Version.NONE, List.of(), List.of(), Baseline.NONE));
  }

  /// Adds the notices that are new, and drops the oldest ones beyond the limit.
  public AccessExchange withNotices(List<String> texts, long atMillis) {
    Map<String, Notice> all = new LinkedHashMap<>();
    notices.forEach(it -> all.put(it.text(), it));
    texts.stream().limit(MAX_NOTICES).forEach(it -> all.putIfAbsent(it, new Notice(it, atMillis)));
    List<Notice> kept = all.values().stream().skip(Math.max(0, all.size() - MAX_NOTICES)).toList();
    return with().notices(kept).build();
  }

  public static RowKey<AccessExchange> key(int namespace, String link) {
    return new KeyBytes()
        .int32(namespace)
        .raw(link.getBytes(StandardCharsets.UTF_8))
        .key(Table.ACCESS_EXCHANGE);
  }

  public static RowRange<AccessExchange> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.ACCESS_EXCHANGE);
  }

  public static RowRange<AccessExchange> all() {
    return RowRange.all(Table.ACCESS_EXCHANGE);
  }

  @Override
  public RowKey<AccessExchange> key() {
    return key(namespace, link);
  }
}
