"""The association's own key follows with a backup, so that seals hold in a restored copy."""

import stat

from app.kernel.ops import backup
from tests.integration.documents.sealing.conftest import own_seal


def test_keys_are_copied_for_the_owner_only_and_never_written_over(tmp_path):
    original_key = own_seal(tmp_path / "seal")
    backup.copy_matching_files(tmp_path / "seal", tmp_path / "copy", "*.pem")

    restored = tmp_path / "restored"
    backup.copy_matching_files(tmp_path / "copy", restored, "*.pem")
    assert own_seal(restored).certificate == original_key.certificate
    assert {stat.S_IMODE(file.stat().st_mode) for file in restored.iterdir()} == {0o600}

    other = own_seal(tmp_path / "other")
    backup.copy_matching_files(tmp_path / "copy", tmp_path / "other", "*.pem")
    assert own_seal(tmp_path / "other").certificate == other.certificate
    backup.copy_matching_files(tmp_path / "nothing", tmp_path / "empty", "*.pem")
    assert not (tmp_path / "empty").exists()
