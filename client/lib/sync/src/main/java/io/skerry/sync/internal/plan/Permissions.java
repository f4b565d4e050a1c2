package io.skerry.sync.internal.plan;

import static io.skerry.sync.internal.endpoint.Attributes.ACL;
import static io.skerry.sync.internal.endpoint.Attributes.FROM_UMASK;
import static io.skerry.sync.internal.endpoint.Attributes.NO_MODE;
import static io.skerry.sync.internal.plan.Modes.OWNER;
import static io.skerry.sync.internal.plan.Modes.SHARED;
import static io.skerry.sync.internal.plan.Modes.isOwnerOnly;
import static io.skerry.sync.internal.plan.Modes.isPrivate;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import java.util.Optional;
import java.util.OptionalInt;

/// Decides the permissions that a step between a device and a cluster gives its target (ADR 0035).
/// It performs no I/O.
///
/// An entry becomes private by a deliberate owner-only mode or by deriving from a restricted entry,
/// and shared again only by a `chmod`. A save changes no permissions.
public final class Permissions {
  /// The mode that `mkstemp` gives the draft of a save.
  public static final int DRAFT_MODE = 0600;

  private static final int SETGID_AND_STICKY = 03000;

  private Permissions() {}

  /// What the decision depends on besides the step.
  ///
  /// @param plainMode the widest mode that grants no more than the source's mode and ACL do
  /// @param unreachable the permissions that only the source's directories deny
  /// @param inherited the widest mode that the default ACL of the cluster directory permits
  /// @param withheld whether the local entry has a restriction that the cluster does not enforce
  /// @param moved whether the local entry is another one than the path had, as opposed to a save
  /// @param shared whether a share, link or ACL covers the entry; matters only for [#DRAFT_MODE]
  /// @param model the cluster entry whose group and ACL a new inode takes over
  public record Facts(
      int umask,
      int plainMode,
      int unreachable,
      OptionalInt inherited,
      boolean withheld,
      boolean moved,
      boolean shared,
      Optional<Model> model) {}

  /// The permissions of a cluster entry, and the mode that the base has for its local copy.
  public record Model(Attributes remote, int localMode) {}

  /// Returns the attributes to request from the target of a step on a file or directory.
  public static Attributes of(Step planned, Facts facts) {
    Step step = withoutModeOfSave(planned, facts);
    return step.target() == Side.LOCAL
        ? step.attributes().withMode(download(step, facts))
        : upload(step, facts);
  }

  /// Returns whether a local entry is owner-only for another reason than the umask.
  public static boolean isDeliberate(Entry local, int umask) {
    return isOwnerOnly(local.attributes().mode()) && !isOwnerOnly(usual(local) & ~umask);
  }

  /// Returns whether a local `chmod` has made an entry owner-only, or with `false` undone that.
  public static boolean wasChmodded(Item item, boolean ownerOnly) {
    Entry before = item.base().local();
    Entry now = item.on(Side.LOCAL);
    return before.type() == now.type()
        && before.id() == now.id()
        && isOwnerOnly(now.attributes().mode()) == ownerOnly
        && isOwnerOnly(before.attributes().mode()) != ownerOnly;
  }

  /// Returns whether the local entry is a new inode in the place of one of the same type.
  public static boolean isReplaced(Item item) {
    Entry before = item.base().local();
    return before.type() == item.on(Side.LOCAL).type() && before.id() != item.on(Side.LOCAL).id();
  }

  /// Returns whether the device must adopt the mode that an upload has left in the cluster. Its own
  /// would otherwise mislead, and a `chmod` to the same mode cannot be observed.
  public static boolean correctsDevice(Step upload, Entry result) {
    int local = upload.source().attributes().mode();
    int remote = result.attributes().mode();
    return (result.isFile() || result.isDirectory())
        && !result.attributes().hasOwner()
        && ((local | remote) & NO_MODE) == 0
        && (isPrivate(remote)
            ? !isOwnerOnly(local)
            : isReplaced(upload.item())
                ? local != upload.item().base().local().attributes().mode()
                    && ((local ^ remote) & 066) != 0
                : upload.expected().isAbsent()
                    && result.isFile()
                    && (remote & (ACL | FROM_UMASK)) == 0
                    && Modes.restricts(local & 066, remote));
  }

  private static Step withoutModeOfSave(Step step, Facts facts) {
    Item item = step.item();
    Entry local = item.on(Side.LOCAL);
    int mode = local.attributes().mode();
    int before = item.base().local().attributes().mode();
    // Only the save of an existing file may get back permissions that the umask has removed.
    boolean saved =
        step.expected().isFile() && (Modes.isExecutable(before) || !Modes.isExecutable(mode));
    boolean accidental =
        isDefault(local, facts.umask())
            ? saved
                || !Modes.restricts(Modes.withExecutable(before, Modes.isExecutable(mode)), mode)
            : mode == DRAFT_MODE && facts.shared();
    boolean overwritten = step.target() == Side.LOCAL && step.kind() == Step.Kind.COPY;
    if (!isReplaced(item)
        || !((accidental && !facts.moved())
            || overwritten
            || isPrivate(item.base().remote().attributes().mode()))) {
      return step;
    }
    if (local.isFile() && !overwritten && (mode != DRAFT_MODE || isDefault(local, facts.umask()))) {
      before = Modes.withExecutable(before, Modes.isExecutable(mode));
    }
    Entry meant = local.withAttributes(local.attributes().withMode(before));
    return new Step(step.kind(), step.target(), item.with(Side.LOCAL, meant));
  }

  private static int download(Step step, Facts facts) {
    Entry source = step.source();
    int remote = source.attributes().mode();
    int own = step.expected().attributes().mode();
    boolean known = step.item().base().local().type() == source.type();
    int limit =
        source.foreign() || (remote & (ACL | FROM_UMASK)) != 0 ? ~facts.umask() | OWNER : ~0;
    if (step.expected().type() == source.type() && (known || step.kind() != Step.Kind.COPY)) {
      boolean closes = isPrivate(remote) && !wasChmodded(step.item(), /* ownerOnly= */ false);
      return step.attributes().mode() & (closes ? ~SHARED : own | limit);
    }
    int mode = known ? within(step.attributes().mode(), source) : facts.plainMode();
    if ((remote & ACL) != 0) {
      mode = usual(source) & ((mode & facts.plainMode()) | OWNER);
    }
    return mode & limit & ~facts.unreachable() & (isPrivate(remote) ? OWNER : 0777);
  }

  private static Attributes upload(Step step, Facts facts) {
    Entry local = step.source();
    Attributes wanted = step.attributes();
    Attributes closed = wanted.withMode(local.attributes().mode() & OWNER);
    if (facts.withheld() && step.kind() != Step.Kind.ATTRIBUTES) {
      return step.expected().isFile() ? closed.asNewInode() : closed;
    }
    if (step.expected().type() == local.type()) {
      int mode = update(step, step.expected().attributes().mode(), facts);
      // Links stay with the inode, so they must not serve another file's content.
      return facts.moved() && step.kind() == Step.Kind.COPY
          ? like(facts.model(), wanted.withMode(mode).asNewInode())
          : wanted.withMode(mode);
    }
    Entry deleted = step.item().base().remote();
    int mode;
    if (deleted.type() == local.type()) {
      mode = update(step, deleted.attributes().mode(), facts);
      if (isPrivate(mode) || ((mode & ACL) != 0 && facts.inherited().isEmpty())) {
        return closed;
      }
    } else if (facts.model().isPresent()) {
      Model model = facts.model().get();
      mode =
          (model.remote().mode() & (FROM_UMASK | ACL)) == FROM_UMASK && local.attributes().hasMode()
              ? facts.plainMode() // Nobody chose the model's mode.
              : Modes.changed(model.remote().mode(), model.localMode(), local);
      if (isPrivate(model.remote().mode())
          || (isOwnerOnly(local.attributes().mode())
              && !isOwnerOnly(model.localMode())
              && (facts.moved() || isDeliberate(local, facts.umask())))) {
        return closed;
      }
    } else {
      mode = facts.plainMode() | (local.attributes().mode() & NO_MODE);
      if (isDeliberate(local.withAttributes(wanted.withMode(mode)), facts.umask())) {
        return closed;
      }
    }
    if (facts.inherited().isPresent()
        && facts.model().filter(it -> it.remote().hasAcl()).isEmpty()) {
      // The ACL may be removed before the entry is created, so request no more than it grants.
      return wanted.withMode(usual(local) & facts.inherited().getAsInt());
    }
    int reachable = within(mode, local) & ~facts.unreachable() & ~NO_MODE;
    return like(facts.model(), wanted.withMode(notPrivate(reachable)));
  }

  /// Returns the next mode of a cluster entry that has, or had, the mode `own`.
  private static int update(Step step, int own, Facts facts) {
    Entry local = step.source();
    Entry before = step.item().base().local();
    boolean known = before.type() == local.type();
    if (wasChmodded(step.item(), /* ownerOnly= */ true)
        || (isDeliberate(local, facts.umask())
            && (facts.moved() || !known || !isOwnerOnly(before.attributes().mode())))) {
      return local.attributes().mode();
    }
    int granted = facts.withheld() ? 0 : facts.plainMode();
    int mode = step.attributes().mode() & (own | OWNER | granted);
    if (isPrivate(own)) {
      return (own & ACL) != 0 && granted != 0 && wasChmodded(step.item(), /* ownerOnly= */ false)
          ? ACL | (usual(local) & facts.inherited().orElse(granted))
          : mode;
    }
    boolean ignored =
        (own & ACL) != 0
            ? facts.inherited().isPresent() || isOwnerOnly(mode)
            : !known && isDefault(local, facts.umask());
    if (!ignored || !local.attributes().hasMode()) {
      return notPrivate(mode);
    }
    return local.isFile() ? Modes.withExecutable(own, Modes.isExecutable(mode)) : own;
  }

  private static Attributes like(Optional<Model> model, Attributes wanted) {
    return model
        .filter(it -> it.remote().hasOwner())
        .map(it ->
            it.remote()
                .withMode(wanted.mode() | (it.remote().mode() & SETGID_AND_STICKY))
                .withMtime(wanted.mtime()))
        .orElse(wanted);
  }

  /// Limits a mode to what the source grants, unless an ACL or a disk without modes explains the
  /// difference.
  private static int within(int mode, Entry source) {
    int granted = source.attributes().mode();
    return ((granted | mode) & (ACL | NO_MODE)) != 0 ? mode : mode & (granted | ~SHARED);
  }

  private static int notPrivate(int mode) {
    return isOwnerOnly(mode) ? mode | FROM_UMASK : mode;
  }

  private static boolean isDefault(Entry local, int umask) {
    return local.attributes().mode() == (usual(local) & ~umask);
  }

  /// Returns the mode that a program usually requests for such an entry.
  private static int usual(Entry entry) {
    return entry.isDirectory() || Modes.isExecutable(entry.attributes().mode()) ? 0777 : 0666;
  }
}
