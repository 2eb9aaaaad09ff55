"""The differences from Consul. Each value is the first cell of a row in the manual's table."""

from enum import Enum


class Known(Enum):
    CONSENSUS = "Sessions, locks and conditions"
    UNSUPPORTED = "Other unsupported features"
    UNUSABLE = "A definition that cannot work"
    LIMIT = "A value beyond a limit"
    LATER = "Features of later releases"
    LENIENT = "Harmless mistakes"
    STATUS = "Status of an invalid request"
    FALSE = "`recurse=false` and similar"
    NUMBERING = "Both `check` and `checks` in a file"
    FIELDS = "Missing fields"
    NULL = "Empty lists and maps"


# Verdigris must reject these, whatever Consul does.
REJECTED = {Known.CONSENSUS, Known.UNSUPPORTED, Known.UNUSABLE, Known.LIMIT}

# Consul 1.7 may reject these.
ACCEPTED = {Known.LATER, Known.LENIENT}

# The fields of Known.FIELDS, as the last two names of their paths or as the last one.
MISSING_FIELDS = {"Proxy", "Connect", "ServiceProxy", "ServiceConnect", "Coord"}
