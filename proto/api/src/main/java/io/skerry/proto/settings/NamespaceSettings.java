package io.skerry.proto.settings;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Values of namespace settings: all settings of a namespace, or those to change. Immutable and
/// thread-safe.
///
/// ```java
/// cluster.updateNamespace(
///     "photos", NamespaceSettings.of(TRASH, Duration.ofDays(90)).with(QUOTA_BYTES, 500L << 30));
/// ```
public final class NamespaceSettings {
  /// Specifies no setting.
  public static final NamespaceSettings EMPTY = new NamespaceSettings(Map.of());

  private final Map<NamespaceSetting<?>, Object> values;

  private NamespaceSettings(Map<NamespaceSetting<?>, Object> values) {
    this.values = values;
  }

  /// Returns settings that specify one value.
  public static <T> NamespaceSettings of(NamespaceSetting<T> setting, T value) {
    return EMPTY.with(setting, value);
  }

  /// Parses texts by setting name, as a user or a client supplies them.
  ///
  /// @throws IllegalArgumentException if a name is unknown or a value is invalid; the message is
  ///   suitable for users
  public static NamespaceSettings parse(Map<String, String> texts) {
    NamespaceSettings parsed = EMPTY;
    for (Map.Entry<String, String> entry : texts.entrySet()) {
      parsed = parsed.withText(NamespaceSetting.named(entry.getKey()), entry.getValue());
    }
    parsed.requireValid();
    return parsed;
  }

  /// Parses the texts that a server reports. Omits names and values that this version does not
  /// know, because the server may be newer.
  public static NamespaceSettings parseKnown(Map<String, String> texts) {
    NamespaceSettings parsed = EMPTY;
    for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
      try {
        parsed = parsed.withText(setting, texts.getOrDefault(setting.name(), ""));
      } catch (IllegalArgumentException e) {
        // The setting stays unspecified.
      }
    }
    return parsed;
  }

  private <T> NamespaceSettings withText(NamespaceSetting<T> setting, String text) {
    return with(setting, setting.parseUnchecked(text));
  }

  /// Returns a copy with this value. Its range is checked when the settings are applied.
  public <T> NamespaceSettings with(NamespaceSetting<T> setting, T value) {
    Map<NamespaceSetting<?>, Object> copy = new HashMap<>(values);
    copy.put(setting, value instanceof List<?> list ? List.copyOf(list) : value);
    return new NamespaceSettings(Map.copyOf(copy));
  }

  /// Returns a copy in which the values of `others` replace these.
  public NamespaceSettings withAll(NamespaceSettings others) {
    Map<NamespaceSetting<?>, Object> copy = new HashMap<>(values);
    copy.putAll(others.values);
    return new NamespaceSettings(Map.copyOf(copy));
  }

  /// Returns whether a value is specified.
  public boolean contains(NamespaceSetting<?> setting) {
    return values.containsKey(setting);
  }

  /// Returns a value, or empty if it is not specified.
  @SuppressWarnings("unchecked") // `with` stores only values of the setting's type
  public <T> Optional<T> find(NamespaceSetting<T> setting) {
    return Optional.ofNullable((T) values.get(setting));
  }

  /// Returns a value, or the setting's default if it is not specified.
  public <T> T get(NamespaceSetting<T> setting) {
    return find(setting).orElse(setting.defaultValue());
  }

  /// Returns the result of [#get] in text form.
  public <T> String text(NamespaceSetting<T> setting) {
    return setting.format(get(setting));
  }

  /// Returns the specified values in text form, by name and in the order of [NamespaceSetting#all].
  public Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
      if (contains(setting)) {
        texts.put(setting.name(), text(setting));
      }
    }
    return Collections.unmodifiableMap(texts);
  }

  /// Checks the range of each specified value.
  ///
  /// @throws IllegalArgumentException if a value is invalid; the message is suitable for users
  public void requireValid() {
    NamespaceSetting.all().forEach(this::requireValid);
  }

  private <T> void requireValid(NamespaceSetting<T> setting) {
    find(setting).ifPresent(setting::requireValid);
  }

  /// Applies changes to the settings of a namespace and checks the rules that need no cluster
  /// state. A setting whose prerequisite is disabled is reset.
  ///
  /// @throws IllegalArgumentException if a value is invalid or conflicts with another setting; the
  ///   message is suitable for users
  public NamespaceSettings updatedBy(NamespaceSettings changes) {
    changes.requireValid();
    NamespaceSettings next = withAll(changes);
    for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
      if (setting.prerequisite().filter(next::isOff).isPresent()) {
        next = reset(next, setting);
      }
    }
    int scheduled =
        next.get(NamespaceSetting.SNAPSHOTS_HOURLY)
            + next.get(NamespaceSetting.SNAPSHOTS_DAILY)
            + next.get(NamespaceSetting.SNAPSHOTS_WEEKLY);
    if (scheduled > NamespaceSetting.MAX_SCHEDULED_SNAPSHOTS) {
      throw new IllegalArgumentException(
          "A schedule can keep 0 to %d snapshots in total"
              .formatted(NamespaceSetting.MAX_SCHEDULED_SNAPSHOTS));
    }
    return next;
  }

  private <T> NamespaceSettings reset(NamespaceSettings next, NamespaceSetting<T> setting) {
    if (!next.isOff(setting) && !next.get(setting).equals(get(setting))) {
      NamespaceSetting<?> prerequisite = setting.prerequisite().orElseThrow();
      throw new IllegalArgumentException(
          "%s requires %s; set both".formatted(setting, prerequisite));
    }
    return next.with(setting, setting.offValue());
  }

  private boolean isOff(NamespaceSetting<?> setting) {
    return get(setting).equals(setting.offValue());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NamespaceSettings settings && values.equals(settings.values);
  }

  @Override
  public int hashCode() {
    return texts().hashCode();
  }

  @Override
  public String toString() {
    return texts().toString();
  }
}
