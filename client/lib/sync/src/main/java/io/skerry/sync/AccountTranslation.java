package io.skerry.sync;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.EntrySharing;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;

/// Translates between one cluster's users and groups and a form that both sides of a mirror share.
/// Implementations are thread-safe.
public interface AccountTranslation {
  /// For namespaces of one cluster: the common form is the name.
  AccountTranslation NONE =
      new AccountTranslation() {
        @Override
        public String toCommon(boolean isGroup, String name, OptionalInt id) {
          return name;
        }

        @Override
        public String fromCommon(boolean isGroup, String common) {
          return common;
        }
      };

  /// Returns the common form of an account.
  ///
  /// @param name as the cluster reports it: a name, or a decimal ID that has none
  /// @param id the uid or gid, if it is known
  String toCommon(boolean isGroup, String name, OptionalInt id) throws SkerryException;

  /// Translates an ACL of this cluster.
  default List<AclEntry> toCommonAcl(List<AclEntry> acl) throws SkerryException {
    List<AclEntry> common = new ArrayList<>();
    for (AclEntry entry : acl) {
      String name =
          entry.tag().isNamed()
              ? toCommon(entry.tag() == AclEntry.Tag.GROUP, entry.name(), OptionalInt.empty())
              : entry.name();
      common.add(new AclEntry(entry.tag(), name, entry.permissions()));
    }
    return common;
  }

  /// Returns the common form of an entry's owner.
  default String owner(FileStatus status) throws SkerryException {
    return toCommon(false, status.owner(), OptionalInt.of(status.uid()));
  }

  /// Returns the common form of an entry's group.
  default String group(FileStatus status) throws SkerryException {
    return toCommon(true, status.group(), OptionalInt.of(status.gid()));
  }

  /// Returns the sharing of an entry, with the accounts of its shares in their common form.
  default EntrySharing sharing(FileStatus status) throws SkerryException {
    EntrySharing own = status.sharing().orElse(EntrySharing.NONE);
    List<EntrySharing.Grant> grants = new ArrayList<>();
    for (EntrySharing.Grant grant : own.grants()) {
      grants.add(
          grant.withAccounts(
              toCommon(grant.isGroup(), grant.grantee(), OptionalInt.empty()),
              toCommon(false, grant.grantor(), OptionalInt.empty())));
    }
    return own.withPublication(grants, own.links());
  }

  /// Returns a name or decimal ID that this cluster accepts.
  String fromCommon(boolean isGroup, String common);

  /// Translates the owners, ACLs and shares of attributes for this cluster.
  default EntryAttributes fromCommon(EntryAttributes common) {
    UnaryOperator<AclEntry> entry =
        it ->
            it.tag().isNamed()
                ? new AclEntry(
                    it.tag(),
                    fromCommon(it.tag() == AclEntry.Tag.GROUP, it.name()),
                    it.permissions())
                : it;
    UnaryOperator<EntrySharing.Grant> grant =
        it ->
            it.withAccounts(
                fromCommon(it.isGroup(), it.grantee()), fromCommon(false, it.grantor()));
    return common
        .withSharing(
            common
                .sharing()
                .map(
                    it -> it.withPublication(it.grants().stream().map(grant).toList(), it.links())))
        .withOwners(
            common.owner().map(it -> fromCommon(false, it)),
            common.group().map(it -> fromCommon(true, it)))
        .withAcls(
            common.acl().stream().map(entry).toList(),
            common.defaultAcl().stream().map(entry).toList());
  }
}
