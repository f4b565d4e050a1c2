/// Managed sync jobs: their definitions on disk, and the daemon that runs them. Start at
/// [io.skerry.syncdaemon.jobs.LocalJobs].
@NullMarked
package io.skerry.syncdaemon.jobs;

import org.jspecify.annotations.NullMarked;
