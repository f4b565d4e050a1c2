package io.skerry.sync.namespace;

import io.skerry.client.EntryAttributes;
import io.skerry.client.EntrySharing;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.AccountTranslation;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/// Neither reads nor writes the sharing of entries while the other side cannot store it, because
/// its upgrade from 0.1.0 is not finalized. Its copies would otherwise seem to have lost their
/// shares.
record SharingFilter(AccountTranslation accounts, BooleanSupplier carried)
    implements AccountTranslation {

  static MirrorSide of(MirrorSide side, BooleanSupplier carried) {
    return new MirrorSide(
        side.client(), side.namespace(), new SharingFilter(side.accounts(), carried));
  }

  @Override
  public String toCommon(boolean isGroup, String name, OptionalInt id) throws SkerryException {
    return accounts.toCommon(isGroup, name, id);
  }

  @Override
  public EntrySharing sharing(FileStatus status) throws SkerryException {
    return carried.getAsBoolean() ? accounts.sharing(status) : EntrySharing.NONE;
  }

  @Override
  public String fromCommon(boolean isGroup, String common) {
    return accounts.fromCommon(isGroup, common);
  }

  @Override
  public EntryAttributes fromCommon(EntryAttributes common) {
    return accounts.fromCommon(
        carried.getAsBoolean() ? common : common.withSharing(Optional.empty()));
  }
}
