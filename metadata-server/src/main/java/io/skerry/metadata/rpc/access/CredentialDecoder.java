package io.skerry.metadata.rpc.access;

import io.skerry.metadata.codec.CodecException;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.command.identity.CredentialImportPlanner;
import io.skerry.metadata.command.identity.CredentialRules;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.CarriedCredentialInfo;
import io.skerry.proto.rpc.CarriedProviderInfo;
import io.skerry.proto.rpc.CredentialHolderInfo;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Validates the credentials in an access document, and translates them to this cluster's users,
/// directories and master key. Whatever the partner sent, each gets the user role and is limited to
/// mirrored namespaces.
final class CredentialDecoder {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
  private static final Pattern ACCESS_KEY_ID = Pattern.compile("SKRY[0-9A-F]{16}");
  private static final Pattern S3_SECRET = Pattern.compile("\\p{Graph}{40}");

  /// The scope of a bound link. No inode has this ID, so the link reaches only what records it.
  private static final InodeId NO_DIRECTORY = new InodeId(InodeId.MAX_NUMBER);

  private final RootGroupSnapshot rows;
  private final AccessTarget target;
  private final KeyRing keys;
  private final Function<Credential, String> secrets;

  CredentialDecoder(
      RootGroupSnapshot rows,
      AccessTarget target,
      KeyRing keys,
      Function<Credential, String> secrets) {
    this.rows = rows;
    this.target = target;
    this.keys = keys;
    this.secrets = secrets;
  }

  /// Returns empty if the link may not change the user.
  ///
  /// @param directories the local directories by the paths in the document
  /// @param boundLinks whether to accept the share links that their targets record
  Optional<CredentialImportPlanner.Holder> holder(
      CredentialHolderInfo info, Map<String, InodeId> directories, boolean boundLinks) {
    Optional<User> user =
        info.getUid() == 0
            ? rows.accounts().userByUid(0)
            : Optional.ofNullable(target.users().get(info.getUid()));
    try {
      return user.map(it -> holder(it, info, directories, boundLinks));
    } catch (CodecException | IllegalArgumentException e) {
      throw RpcException.invalid("the access document has a malformed credential");
    }
  }

  private CredentialImportPlanner.Holder holder(
      User user, CredentialHolderInfo info, Map<String, InodeId> directories, boolean boundLinks) {
    String cluster = rows.clusterId();
    List<Credential> credentials = new ArrayList<>();
    Set<String> withheld = new HashSet<>(info.getWithheldIdsList());
    List<Activity> lastUses = new ArrayList<>();
    for (CarriedCredentialInfo carried : info.getCredentialsList()) {
      Credential sent = parse(carried);
      Optional<InodeId> directory =
          Optional.ofNullable(directories.get(carried.getDirectory()))
              .filter(_ -> carried.hasDirectory());
      if (sent.terms().scope().directory() != 0 && directory.isEmpty()) {
        withheld.add(sent.id());
      } else if (!sent.origin().home().equals(cluster)) {
        credentials.add(translate(user, sent, detail(sent, carried), directory));
      }
      if (carried.getLastActiveMillis() > 0) {
        lastUses.add(
            new Activity(
                user.name(), Optional.of(sent.kind()), sent.id(), carried.getLastActiveMillis()));
      }
    }
    if (boundLinks) {
      info.getBoundLinksList().stream()
          .map(CredentialDecoder::parse)
          .filter(it -> it.kind() == CredentialKind.LINK && !it.origin().home().equals(cluster))
          .forEach(
              it -> credentials.add(translate(user, it, it.detail(), Optional.of(NO_DIRECTORY))));
    }
    return new CredentialImportPlanner.Holder(
        user,
        rows.accounts().originalRevocationMillis(user),
        user.uid() == 0 || rows.homes(user.uid()).contains(cluster),
        credentials,
        withheld,
        Set.copyOf(info.getRevokedIdsList()),
        lastUses,
        info.hasProvider() ? Optional.of(claim(info.getProvider())) : Optional.empty());
  }

  private static Credential parse(CarriedCredentialInfo carried) {
    Credential sent =
        (Credential) RowCodec.decode(Table.CREDENTIAL, carried.getRow().toByteArray());
    boolean wellFormed =
        sent.kind() == CredentialKind.S3_KEY
            ? ACCESS_KEY_ID.matcher(sent.id()).matches()
                && S3_SECRET.matcher(carried.getS3Secret()).matches()
            : ID.matcher(sent.id()).matches();
    String creator = sent.terms().createdBy();
    if (!wellFormed
        || !sent.origin().isImported()
        || !CredentialRules.isValidNote(sent.terms().note())
        || !(creator.isEmpty() || ID.matcher(creator).matches())
        || (sent.kind() == CredentialKind.LINK && sent.terms().scope().directory() == 0)) {
      throw new IllegalArgumentException("malformed credential");
    }
    return sent;
  }

  private Credential.Detail detail(Credential sent, CarriedCredentialInfo carried) {
    return switch (sent.detail()) {
      case Credential.S3Key _ ->
          rows.credentials()
              .credential(CredentialKind.S3_KEY, sent.id())
              .filter(known -> secrets.apply(known).equals(carried.getS3Secret()))
              .map(Credential::detail)
              .orElseGet(() ->
                  new Credential.S3Key(
                      keys.wrapS3Secret(
                          carried.getS3Secret(),
                          rows.keys().macSecrets(),
                          rows.keys().masterVersion())));
      case Credential.Device device -> Credential.Device.of(device.keyHash());
      default -> sent.detail();
    };
  }

  private Credential translate(
      User user, Credential sent, Credential.Detail detail, Optional<InodeId> directory) {
    TokenScope theirs = sent.terms().scope();
    String namespace = target.namespace().name();
    boolean readOnly = theirs.readOnly() || sent.kind() == CredentialKind.LINK;
    TokenScope scope =
        directory
            .map(it ->
                new TokenScope(readOnly, namespace, it.value(), '/' + namespace + theirs.path()))
            .orElse(new TokenScope(readOnly, theirs.namespace().isEmpty() ? "" : namespace));
    var origin = new CredentialOrigin(sent.origin().home(), true, Map.of());
    var terms = new CredentialTerms(sent.terms().note(), scope, sent.terms().createdBy(), origin);
    return new Credential(
        sent.id(),
        Role.USER,
        user.name(),
        sent.createdAtMillis(),
        sent.expiresAtMillis(),
        terms,
        detail);
  }

  private CredentialImportPlanner.ProviderClaim claim(CarriedProviderInfo info) {
    if (!ProviderAccount.Person.isValidSubject(info.getIssuer())
        || !ProviderAccount.Person.isValidSubject(info.getSubject())) {
      throw new IllegalArgumentException("malformed provider account");
    }
    return new CredentialImportPlanner.ProviderClaim(
        new ProviderAccount.Person(info.getIssuer(), info.getSubject()),
        ProviderAccount.Standing.ofNumber(info.getStanding()),
        info.getRevokedAtMillis(),
        rows.formatLevel() < FormatLevel.RELEASE_0_2 ? 0 : info.getValidUntilMillis());
  }
}
