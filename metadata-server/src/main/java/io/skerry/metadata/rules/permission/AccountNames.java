package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;

/// Names users and user groups in error messages. An ID without an account is shown as a number.
public interface AccountNames {
  AccountNames NUMERIC =
      new AccountNames() {
        @Override
        public String user(int uid) {
          return Integer.toUnsignedString(uid);
        }

        @Override
        public String group(int gid) {
          return Integer.toUnsignedString(gid);
        }
      };

  String user(int uid);

  String group(int gid);

  /// Returns `user:NAME` or `group:NAME`.
  default String of(Share.Grantee grantee) {
    return grantee.tag() == Acl.Tag.USER
        ? "user:" + user(grantee.id())
        : "group:" + group(grantee.id());
  }
}
