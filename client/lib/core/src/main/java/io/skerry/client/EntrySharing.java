package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.PLAIN;

import io.skerry.proto.annotation.JsonAs;
import java.util.Comparator;
import java.util.List;

/// How one entry takes part in sharing, in the form in which mirror links copy it. Only
/// administrators and mirror identities can read and set it; applications use [Shares].
///
/// @param grants the entry's own shares, sorted by grantee
/// @param links the share links that publish the entry, sorted by ID
/// @param linksBound for the root of a namespace, whether its entries record their share links
public record EntrySharing(
    Origin origin, Offer offer, List<Grant> grants, List<Link> links, boolean linksBound) {
  /// That of most entries outside shares, and of all entries that version 0.1.0 stored.
  public static final EntrySharing NONE =
      new EntrySharing(Origin.CHOSEN, Offer.INHERITED, List.of(), List.of(), false);

  public EntrySharing {
    grants =
        grants.stream()
            .sorted(Comparator.comparing(Grant::isGroup).thenComparing(Grant::grantee))
            .toList();
    links = links.stream().sorted(Comparator.comparingLong(Link::id)).toList();
  }

  /// How the entry got its mode. An owner-only mode makes it private, unless that is [#UMASK].
  public enum Origin {
    /// Somebody set the mode.
    CHOSEN,
    /// The program that created the entry requested it.
    REQUESTED,
    /// The mode is owner-only because of a umask, although it may be shown with group bits.
    UMASK,
    /// Nobody has set the mode, as in a new namespace's root.
    DEFAULT
  }

  /// Whether the shares above the entry apply to it, from the narrowest to the widest.
  public enum Offer {
    /// A user who had no right to share the entry moved it into a shared directory.
    WITHHELD,
    /// The entry is shared if its directory's offer, or the grantor, speaks for its owner.
    INHERITED,
    /// The owner or a member put it there.
    BY_OWNER,
    /// An administrator put it there, who speaks for all owners in the tree.
    BY_ADMINISTRATOR
  }

  /// What entitled a grantor to share, from the narrowest to the widest.
  public enum Authority {
    DIRECTORY_OWNER,
    NAMESPACE_OWNER,
    ADMINISTRATOR
  }

  /// One share. Users and groups are names or decimal IDs.
  ///
  /// @param id not 0; equal in all clusters
  /// @param writeId 0 for a reader; otherwise like `id`, for the permission to write
  /// @param opensPrivate whether the share applies even if the entry is private
  public record Grant(
      @JsonAs(PLAIN) long id,
      @JsonAs(PLAIN) long writeId,
      boolean isGroup,
      String grantee,
      String grantor,
      Authority authority,
      boolean opensPrivate) {

    /// Returns a copy that names its accounts differently.
    public Grant withAccounts(String newGrantee, String newGrantor) {
      return new Grant(id, writeId, isGroup, newGrantee, newGrantor, authority, opensPrivate);
    }
  }

  /// One share link.
  ///
  /// @param opensPrivate whether the link works even if the entry is private
  public record Link(@JsonAs(PLAIN) long id, boolean opensPrivate) {}

  /// Returns a copy with another origin.
  public EntrySharing withOrigin(Origin changed) {
    return new EntrySharing(changed, offer, grants, links, linksBound);
  }

  /// Returns a copy with other shares and links.
  public EntrySharing withPublication(List<Grant> newGrants, List<Link> newLinks) {
    return new EntrySharing(origin, offer, newGrants, newLinks, linksBound);
  }

  /// Returns a copy with another value of [#linksBound].
  public EntrySharing withLinksBound(boolean changed) {
    return new EntrySharing(origin, offer, grants, links, changed);
  }
}
