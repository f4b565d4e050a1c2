package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.UNSIGNED;

import io.skerry.proto.annotation.JsonAs;
import java.util.List;

/// The account that [ClusterAdmin#invite] creates.
///
/// @param uid the user ID; 0 assigns an unused one
/// @param groups names of supplementary groups, which are created if they do not exist
public record NewUser(String name, @JsonAs(UNSIGNED) int uid, List<String> groups) {
  public NewUser {
    groups = List.copyOf(groups);
  }
}
