"""Usage: build_libthumbor.py KEY OPTIONS...

Prints one signed URL for each JSON object of libthumbor options.
"""
import json
import sys

from libthumbor import CryptoURL

for request in sys.argv[2:]:
    print(CryptoURL(sys.argv[1]).generate(image_url="photo.png", **json.loads(request)))
