/// The administration API: namespaces, quotas, users, nodes, keys, backups and health. Start at
/// [ClusterAdmin].
@NullMarked
package io.skerry.client.admin;

import org.jspecify.annotations.NullMarked;
