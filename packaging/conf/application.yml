# The settings of Varve that an operator usually sets. bin/varve reads this file when it starts a server.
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

# How long a version stays after it was overwritten or deleted. Always give a unit: 90s, 5m, 12h, 30d.
#varve.prune.keep-age: 5m

# Number of the newest versions of an existing key that stay regardless of their age.
#varve.prune.keep-versions: 10

# --- Backup ---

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
