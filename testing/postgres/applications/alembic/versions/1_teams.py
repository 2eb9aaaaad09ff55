"""Teams and who is in them."""

import sqlalchemy as sa
from alembic import op

revision = "1"
down_revision = None


def upgrade() -> None:
    op.create_table(
        "team",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("name", sa.String(80), nullable=False, unique=True),
        sa.Column("founded", sa.DateTime(timezone=True), server_default=sa.func.now()),
    )
    op.create_table(
        "member",
        sa.Column("id", sa.BigInteger, sa.Identity(), primary_key=True),
        sa.Column(
            "team_id", sa.Integer, sa.ForeignKey("team.id", ondelete="CASCADE"), nullable=False
        ),
        sa.Column("nick", sa.Text, nullable=False),
        sa.CheckConstraint("length(nick) > 1", "long_enough"),
    )
    op.create_index("member_nick", "member", ["team_id", "nick"], unique=True)


def downgrade() -> None:
    op.drop_table("member")
    op.drop_table("team")
