# The settings of Varve that an operator usually sets. `bin/varve serve` reads this file.
#
# Each is shown with its default; to change one, remove the "#" before its name. Environment variables and arguments
# override this file. Relative paths begin in the working directory. docs/reference/settings.md in the sources lists all settings.

# --- Storage ---

# Directory of the store. The systemd unit sets it to /var/lib/varve by an environment variable.
#varve.data-dir: ./data

# Directory of the commit log, for instance on a disk of its own. By default "log" in the data directory.
#varve.log.dir:

# Disk space that must stay free. Below it, writes are refused.
#varve.disk.reserve: 1GB

# "commit": each commit waits for its sync. "interval" is faster, but a power failure loses the latest commits.
#varve.wal.sync: commit

# --- History ---

# The store remembers these settings: one that is empty or removed keeps its last value.

# How long a version stays after it was overwritten or deleted; 7d if never set. Always give a unit: 90s, 5m, 12h, 30d.
#varve.prune.keep-age: ""

# Number of the newest versions of a key that stay regardless of their age; 10 if never set.
#varve.prune.keep-versions: ""

# Bound on history, which overrides both. If never set: 10GB or a quarter of the disk, unless keep-age is set.
#varve.prune.max-history-bytes: ""

# Retention by prefix, such as [{prefix: "config/", keep-age: 365d}]. An empty list removes all rules.
#varve.prune.rules: []

# --- Backup ---

# Where to back up continuously: s3://bucket/path or file:/directory. See docs/operate/backup.md.
#varve.backup.url:

# Time between two scheduled checkpoints; 0s for none.
#varve.checkpoint.interval: 0s

# Number of scheduled checkpoints to keep.
#varve.checkpoint.keep: 5

# Directory of the checkpoints. By default "checkpoints" in the data directory.
#varve.checkpoint.dir:

# --- Network and access ---

# Address and port of the API and the console. An address other than loopback requires authentication.
#server.address: 127.0.0.1
#server.port: 8080

# "none", "token" or "jwt". "varve new-token NAME --roles=writer" prints a token and the settings to add here.
# For JSON Web Tokens and TLS, see docs/operate/deployment.md.
#varve.security.mode: none
