package io.skerry.metadata.model.file;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/// The shares and share links of one inode, and how it came under the shares above it (ADR 0047).
///
/// @param saves in a directory, the files that an editor has moved aside in order to save them
@RecordBuilder
public record Sharing(Offer offer, List<Grant> grants, List<Link> links, List<PendingSave> saves)
    implements SharingBuilder.With {
  public static final Sharing NONE = new Sharing(Offer.INHERITED, List.of(), List.of(), List.of());

  /// Limits the shares of one inode, and its links.
  public static final int MAX_ENTRIES = 256;

  public Sharing {
    grants = List.copyOf(grants);
    links = List.copyOf(links);
    saves = List.copyOf(saves);
  }

  /// Who put an entry into a shared directory. A share passes on only the files of users who agreed
  /// to it, so nobody gains access to a file by moving it. The numbers are persisted.
  public enum Offer {
    /// The entry is shared if its directory's offer, or the share's grantor, speaks for its owner.
    INHERITED(0),
    /// The owner put it there, or a member who could already change it.
    BY_OWNER(1),
    /// Speaks for all owners in the tree.
    BY_ADMINISTRATOR(2),
    /// A user who had no right to share it moved it there.
    WITHHELD(3);

    private final int number;

    Offer(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Offer ofNumber(int number) {
      return EnumNumbers.find(values(), Offer::number, number, "offer");
    }
  }

  /// A share link that publishes the inode.
  ///
  /// @param id the ID of the link's credential
  /// @param opensPrivate see [Grant#opensPrivate]
  public record Link(long id, boolean opensPrivate) {
    public static long idOf(String credential) {
      return Long.parseUnsignedLong(credential, 16);
    }
  }

  /// A file that was renamed to an editor's temporary name.
  ///
  /// @param name its former name, which the saved file is about to take
  /// @param uid the user who renamed it
  public record PendingSave(Name name, InodeId inode, int uid, long nanos) {}

  /// Returns whether the inode itself has a share or a link.
  public boolean isPublished() {
    return !grants.isEmpty() || !links.isEmpty();
  }

  public Optional<Grant> grant(Share.Grantee grantee) {
    return grants.stream().filter(it -> it.grantee().equals(grantee)).findFirst();
  }

  public Optional<Link> link(long id) {
    return links.stream().filter(it -> it.id() == id).findFirst();
  }
}
