"""Writes a small wheel. It is also the build backend of ``small_project``, so it imports only the standard library."""

from base64 import urlsafe_b64encode
from hashlib import sha256
from pathlib import Path
from zipfile import ZipFile


def write_wheel(folder: Path, name: str, version: str, files: dict[str, str], needs: str = "") -> Path:
    about = f"{name}-{version}.dist-info"
    files = files | {
        f"{about}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{needs}",
        f"{about}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    record = [f"{path},sha256={hash_text(text)},{len(text.encode())}\n" for path, text in files.items()]
    files[f"{about}/RECORD"] = "".join(record) + f"{about}/RECORD,,\n"
    wheel = folder / f"{name}-{version}-py3-none-any.whl"
    with ZipFile(wheel, "w") as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return wheel


def hash_text(text: str) -> str:
    return urlsafe_b64encode(sha256(text.encode()).digest()).decode().rstrip("=")


def build_project(folder: str, files: dict[str, str]) -> str:
    script = {"chainroom-1.dist-info/entry_points.txt": "[console_scripts]\nchainroom = app.main:main\n"}
    needs = "Provides-Extra: test\n" + Path("needs.txt").read_text(encoding="utf-8")
    return write_wheel(Path(folder), "chainroom", "1", files | script, needs).name


def build_wheel(folder: str, config_settings: object = None, metadata_directory: object = None) -> str:
    modules = {path.as_posix(): path.read_text(encoding="utf-8") for path in Path("app").glob("*.py")}
    for name, text in modules.items():
        compile(text, name, "exec")
    return build_project(folder, modules)


def build_editable(folder: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return build_project(folder, {"chainroom.pth": str(Path.cwd())})
