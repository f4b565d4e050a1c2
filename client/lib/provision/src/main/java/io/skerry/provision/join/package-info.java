/// Obtains a first identity: by creating or restoring a cluster ([NewCluster]), with a join token
/// ([TokenJoin], [ConsoleLogin]) or with a reusable secret ([Enrollment]).
@NullMarked
package io.skerry.provision.join;

import org.jspecify.annotations.NullMarked;
