package io.skerry.sync.internal.plan;

import io.skerry.client.AclEntry;
import io.skerry.client.EntrySharing;
import io.skerry.client.EntrySharing.Grant;
import io.skerry.client.EntrySharing.Link;
import io.skerry.client.EntrySharing.Origin;
import io.skerry.sync.internal.endpoint.Attributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/// Combines the sharing of two mirrored copies of an entry. The offer, each share and each link are
/// separate values, and the narrower one wins a conflict. The origin belongs to the mode, so
/// [#merge] and [#intersection] leave it alone.
public final class SharingMerge {
  private static final int GROUP_AND_OTHERS = 077;

  /// Orders two different shares for one grantee equally at both sides, the narrower one first.
  private static final Comparator<Grant> PREFERENCE =
      Comparator.<Grant, Boolean>comparing(it -> it.writeId() != 0)
          .thenComparing(Grant::authority)
          .thenComparingLong(Grant::id)
          .thenComparingLong(Grant::writeId)
          .thenComparing(Grant::grantor);

  private SharingMerge() {}

  /// Returns `own` with the changes from `before` to `after`.
  static EntrySharing merge(EntrySharing before, EntrySharing own, EntrySharing after) {
    return combine(Optional.of(before), own, after);
  }

  /// Returns `own` without what `other` does not grant.
  static EntrySharing intersection(EntrySharing own, EntrySharing other) {
    return combine(Optional.empty(), own, other);
  }

  /// Returns whether `wide` grants everything that `narrow` does.
  static boolean includes(Attributes wide, Attributes narrow) {
    return intersection(of(narrow), of(wide)).equals(of(narrow))
        && (isPrivate(narrow) || !isPrivate(wide));
  }

  private static EntrySharing combine(
      Optional<EntrySharing> base, EntrySharing own, EntrySharing other) {
    return new EntrySharing(
        own.origin(),
        choose(
            base.map(EntrySharing::offer),
            own.offer(),
            other.offer(),
            BinaryOperator.minBy(Comparator.<EntrySharing.Offer>naturalOrder())),
        entries(base, own, other, SharingMerge::grants, SharingMerge::narrower),
        entries(base, own, other, SharingMerge::links, (a, b) -> a.opensPrivate() ? b : a),
        false);
  }

  private static <T> T choose(Optional<T> base, T own, T other, BinaryOperator<T> onConflict) {
    if (own.equals(other) || base.equals(Optional.of(other))) {
      return own;
    }
    return base.equals(Optional.of(own)) ? other : onConflict.apply(own, other);
  }

  /// In a conflict, a removal wins.
  private static <K, V> List<V> entries(
      Optional<EntrySharing> base,
      EntrySharing own,
      EntrySharing other,
      Function<EntrySharing, Map<K, V>> field,
      BinaryOperator<V> onConflict) {
    Optional<Map<K, V>> agreed = base.map(field);
    Map<K, V> mine = field.apply(own);
    Map<K, V> theirs = field.apply(other);
    Set<K> keys = new HashSet<>(mine.keySet());
    keys.addAll(theirs.keySet());
    List<V> merged = new ArrayList<>();
    for (K key : keys) {
      choose(
              agreed.isEmpty()
                  ? Optional.<Optional<V>>empty()
                  : Optional.of(Optional.ofNullable(agreed.get().get(key))),
              Optional.ofNullable(mine.get(key)),
              Optional.ofNullable(theirs.get(key)),
              (a, b) -> a.flatMap(first -> b.map(second -> onConflict.apply(first, second))))
          .ifPresent(merged::add);
    }
    return merged;
  }

  private static Map<List<Object>, Grant> grants(EntrySharing sharing) {
    Map<List<Object>, Grant> grants = new HashMap<>();
    sharing.grants().forEach(it -> grants.put(List.of(it.isGroup(), it.grantee()), it));
    return grants;
  }

  private static Map<Long, Link> links(EntrySharing sharing) {
    Map<Long, Link> links = new HashMap<>();
    sharing.links().forEach(it -> links.put(it.id(), it));
    return links;
  }

  private static Grant narrower(Grant first, Grant second) {
    Grant kept = Collections.min(List.of(first, second), PREFERENCE);
    Grant weakest =
        Collections.min(
            List.of(first, second),
            Comparator.comparing(Grant::authority).thenComparing(PREFERENCE));
    return new Grant(
        kept.id(),
        kept.writeId(),
        kept.isGroup(),
        kept.grantee(),
        weakest.grantor(),
        weakest.authority(),
        first.opensPrivate() && second.opensPrivate());
  }

  /// Returns the origin of a mode that permits only what both do. It is private if either is.
  static Origin commonOrigin(Attributes first, Attributes second) {
    Origin one = of(first).origin();
    Origin two = of(second).origin();
    if (one == two) {
      return one;
    }
    boolean umask = one == Origin.UMASK || two == Origin.UMASK;
    return umask && !isPrivate(first) && !isPrivate(second) ? Origin.UMASK : Origin.CHOSEN;
  }

  /// Applies the server's rule for privacy (ADR 0047) to attributes that have an owner.
  public static boolean isPrivate(Attributes attributes) {
    int granted = attributes.mode() & GROUP_AND_OTHERS;
    for (AclEntry entry : attributes.metadata().acl()) {
      if (entry.tag() == AclEntry.Tag.OWNING_GROUP) {
        granted &= entry.permissions() << 3 | 07;
      }
    }
    Origin origin = of(attributes).origin();
    return granted == 0 && origin != Origin.UMASK && origin != Origin.DEFAULT;
  }

  /// Returns attributes that make an entry private, unless they already do.
  public static Attributes madePrivate(Attributes attributes) {
    return isPrivate(attributes)
        ? attributes
        : with(attributes, of(attributes).withOrigin(Origin.CHOSEN))
            .withMode(attributes.mode() & ~GROUP_AND_OTHERS);
  }

  /// Returns whether an entry has a share or a link of its own.
  static boolean isPublished(Attributes attributes) {
    return attributes.hasOwner()
        && !(of(attributes).grants().isEmpty() && of(attributes).links().isEmpty());
  }

  /// Returns the attributes for a conflict copy. The shares and links stay with the original.
  public static Attributes forCopy(Attributes attributes) {
    return attributes.hasOwner()
        ? with(attributes, of(attributes).withPublication(List.of(), List.of()))
        : attributes;
  }

  /// Returns attributes without the shares and links that the entry's privacy suspends.
  public static Attributes effective(Attributes attributes) {
    EntrySharing all = of(attributes);
    return isPrivate(attributes)
        ? with(
            attributes,
            all.withPublication(
                all.grants().stream().filter(Grant::opensPrivate).toList(),
                all.links().stream().filter(Link::opensPrivate).toList()))
        : attributes;
  }

  /// Returns attributes with only the origin of their sharing.
  static Attributes permissions(Attributes attributes) {
    return attributes.hasOwner()
        ? with(attributes, EntrySharing.NONE.withOrigin(of(attributes).origin()))
        : attributes;
  }

  static EntrySharing of(Attributes attributes) {
    return attributes.metadata().sharing();
  }

  static Attributes with(Attributes attributes, EntrySharing sharing) {
    return new Attributes(
        attributes.mode(), attributes.mtime(), attributes.metadata().withSharing(sharing).encode());
  }
}
